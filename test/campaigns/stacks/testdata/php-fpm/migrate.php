<?php

require __DIR__ . '/database.php';

connect()->exec(file_get_contents(__DIR__ . '/schema.sql'));
