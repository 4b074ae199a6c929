\ir parts/log.sql
