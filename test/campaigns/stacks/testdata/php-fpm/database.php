<?php

function connect(): PDO
{
    $url = parse_url(getenv('DATABASE_URL'));
    $name = ltrim($url['path'], '/');
    return new PDO("pgsql:host={$url['host']};port={$url['port']};dbname=$name", $url['user'], $url['pass']);
}

function run(PDO $db, string $sql, array $values = []): PDOStatement
{
    $statement = $db->prepare($sql);
    $statement->setFetchMode(PDO::FETCH_ASSOC);
    $statement->execute($values);
    return $statement;
}
