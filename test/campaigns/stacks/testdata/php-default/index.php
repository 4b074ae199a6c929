<?php
// PHP's own server limits the CPU time of each request, with ITIMER_PROF.

$db = pg_connect(getenv('DATABASE_URL'));
pg_query($db, 'INSERT INTO visits DEFAULT VALUES');
header('Content-Type: application/json');
echo '{}';
