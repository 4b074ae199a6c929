/**
 * The SQL with which the PostgreSQL store saves, compares and restores tables inside the server.
 *
 * Triggers log each row that a table gains (+1) or loses (-1), so the sum of the log is the difference from the saved state, and
 * no call reads a large table. The log commits, rolls back and survives crashes together with the rows. For example, an update of a
 * balance from 10 to 7 logs the old row with -1 and the new one with +1. A restore deletes the new row and inserts the old one, which is
 * logged too, so the sum is zero again.
 *
 * In the log, `literal` is the row as text from which it can be inserted, `fields` is the row as JSON, and `place` is its ctid.
 *
 * A service's transactions only append to the log, and AFTER triggers lock no rows, so no new conflict arises, even under
 * SERIALIZABLE. The objects are in information_schema, which ORMs and migration tools skip.
 *
 * Saved states form a stack whose levels count from 0, and the log covers only the top one. A save above level 0 moves the log to the
 * outer log, and a restore of a lower level first moves those entries back. A restore sums to zero, so it leaves no entries in either log.
 */

const OWN = 'information_schema.touchstone';

/** A row must have the same text in every session. */
const FIXED_FORMATS = `SET search_path = pg_catalog SET TimeZone = 'UTC' SET DateStyle = 'ISO, MDY'
  SET IntervalStyle = postgres SET extra_float_digits = 3 SET bytea_output = hex`;

/** A table up to this size is restored as a whole, so that a query without ORDER BY usually keeps its order. */
const SMALL_TABLE_BYTES = 16_384;

/** A row takes at least this much of a page. */
const MIN_ROW_BYTES = 28;
/** Autovacuum may never run, so one of our own tables is truncated once it has this size. */
const BLOATED_BYTES = 500_000;

/** A client or a session may hold a block of this sequence's IDs. After a rewind, the block would be handed out twice. */
const IS_POOLED = '(abs(seqincrement) > 1 OR seqcache > 1)';

/** River and Oban list their running processes in these unlogged tables, and refill them after a crash. They are not saved. */
const PRESENCE_TABLES = '^(river_(leader|client|client_queue)|oban_(peers|producers))$';

/** The SQLSTATE of the errors that these functions raise. */
export const POSTGRES_REFUSAL = 'TS001';

const TABLES = `
CREATE TABLE IF NOT EXISTS ${OWN}_log (relation oid, sign int, place tid, literal text COLLATE "C", fields text COLLATE "C");
CREATE TABLE IF NOT EXISTS ${OWN}_saved (level int, relation oid, name text, width int, literals text[]);
-- The entries of a level lead from its saved state to that of the next level.
CREATE TABLE IF NOT EXISTS ${OWN}_outer_log (level int, LIKE ${OWN}_log);
CREATE TABLE IF NOT EXISTS ${OWN}_sequences (level int, relation oid, value bigint, is_called boolean);
-- A crash empties unlogged tables without firing triggers. This one shows whether that has happened.
CREATE UNLOGGED TABLE IF NOT EXISTS ${OWN}_uncrashed AS SELECT;
-- Otherwise a publication of all tables would forbid deletions.
ALTER TABLE ${OWN}_log REPLICA IDENTITY FULL;
ALTER TABLE ${OWN}_saved REPLICA IDENTITY FULL;
ALTER TABLE ${OWN}_outer_log REPLICA IDENTITY FULL;
ALTER TABLE ${OWN}_sequences REPLICA IDENTITY FULL;

CREATE OR REPLACE VIEW ${OWN}_relations AS
  SELECT c.oid AS relation, relkind, relpersistence, relnatts AS width, concat(nullif(nspname, 'public') || '.', relname) AS name
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
  WHERE c.oid >= 16384 AND nspname NOT LIKE 'pg\\_%' AND nspname <> 'information_schema'
    AND NOT (relpersistence = 'u' AND relname ~ '${PRESENCE_TABLES}');

CREATE OR REPLACE VIEW ${OWN}_changes AS
  SELECT relation, literal, min(fields) AS fields, sum(sign)::int AS count FROM ${OWN}_log
  GROUP BY 1, 2 HAVING sum(sign) <> 0 AND pg_relation_filenode(relation) IS NOT NULL;`;

const LOGGING = `
CREATE OR REPLACE FUNCTION ${OWN}_log_all(target regclass, sign int) RETURNS void LANGUAGE plpgsql ${FIXED_FORMATS} AS $$
BEGIN
  EXECUTE format('INSERT INTO ${OWN}_log SELECT tableoid, $1, CASE WHEN $1 > 0 THEN ctid END, (t.*)::text, to_json(t.*)
    FROM ONLY %s t', target) USING sign;
END $$;

CREATE OR REPLACE FUNCTION ${OWN}_log_change() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER ${FIXED_FORMATS} AS $$
BEGIN
  IF TG_OP = 'TRUNCATE' THEN PERFORM ${OWN}_log_all(TG_RELID, -1); END IF;
  IF TG_OP IN ('UPDATE', 'DELETE') THEN INSERT INTO ${OWN}_log VALUES (TG_RELID, -1, NULL, OLD::text, to_json(OLD)); END IF;
  IF TG_OP IN ('UPDATE', 'INSERT') THEN INSERT INTO ${OWN}_log VALUES (TG_RELID, 1, NEW.ctid, NEW::text, to_json(NEW)); END IF;
  RETURN NULL;
END $$;

-- Adds the triggers to the tables that lack them. After the save, all rows of such a table are new.
CREATE OR REPLACE FUNCTION ${OWN}_watch(top int, is_saved boolean) RETURNS void LANGUAGE plpgsql AS $$
DECLARE target regclass; altered text;
BEGIN
  SELECT name INTO altered FROM ${OWN}_saved
  WHERE level = top AND (relation NOT IN (SELECT tgrelid FROM pg_trigger WHERE tgname = 'touchstone_rows' AND tgenabled = 'A')
    OR (relation, width) NOT IN (SELECT oid, relnatts::int FROM pg_class WHERE relkind = 'r'));
  IF FOUND THEN
    RAISE 'the table % was dropped or altered. Change the schema only in "prepare" or "given"', altered
      USING ERRCODE = '${POSTGRES_REFUSAL}';
  END IF;
  SELECT name INTO altered FROM ${OWN}_relations
  WHERE is_saved AND relkind = 'r' AND relpersistence = 'u' AND NOT EXISTS (TABLE ${OWN}_uncrashed);
  IF FOUND THEN
    RAISE 'a crash has emptied the unlogged table %. Make it an ordinary table', altered USING ERRCODE = '${POSTGRES_REFUSAL}';
  END IF;
  FOR target IN SELECT relation FROM ${OWN}_relations
    WHERE relkind = 'r' AND relation NOT IN (SELECT tgrelid FROM pg_trigger WHERE tgname = 'touchstone_rows')
  LOOP
    EXECUTE format('
      CREATE TRIGGER touchstone_rows AFTER INSERT OR UPDATE OR DELETE ON %1$s FOR EACH ROW EXECUTE FUNCTION ${OWN}_log_change();
      CREATE TRIGGER touchstone_truncate BEFORE TRUNCATE ON %1$s EXECUTE FUNCTION ${OWN}_log_change();
      ALTER TABLE %1$s ENABLE ALWAYS TRIGGER touchstone_rows, ENABLE ALWAYS TRIGGER touchstone_truncate', target);
    IF is_saved THEN PERFORM ${OWN}_log_all(target, 1); END IF;
  END LOOP;
END $$;`;

/** A save records which tables exist. It copies only the small ones, because the log suffices for the others. */
const SAVING = `
CREATE OR REPLACE FUNCTION ${OWN}_compact(target regclass) RETURNS void LANGUAGE plpgsql AS $$
DECLARE literals text[];
BEGIN
  IF pg_table_size(target) <= ${BLOATED_BYTES} THEN RETURN; END IF;
  EXECUTE format('SELECT array_agg((t.*)::text) FROM %s t', target) INTO literals;
  EXECUTE format('TRUNCATE %s', target);
  EXECUTE format('INSERT INTO %1$s SELECT * FROM unnest($1::%1$s[])', target) USING literals;
END $$;

CREATE OR REPLACE FUNCTION ${OWN}_save(top int) RETURNS void LANGUAGE plpgsql ${FIXED_FORMATS} AS $$
DECLARE one record; literals text[];
BEGIN
  DELETE FROM ${OWN}_saved WHERE level >= top;
  IF top = 0 THEN
    DELETE FROM ${OWN}_outer_log;
    DELETE FROM ${OWN}_log;
    PERFORM ${OWN}_watch(top, false);
  ELSE
    PERFORM ${OWN}_watch(top, true), ${OWN}_compact('${OWN}_saved'), ${OWN}_compact('${OWN}_outer_log');
    WITH moved AS (DELETE FROM ${OWN}_log RETURNING *) INSERT INTO ${OWN}_outer_log SELECT top - 1, * FROM moved;
  END IF;
  FOR one IN SELECT * FROM ${OWN}_relations WHERE relkind = 'r' LOOP
    literals := NULL;
    IF pg_relation_size(one.relation) BETWEEN 1 AND ${SMALL_TABLE_BYTES} THEN
      EXECUTE format('SELECT array_agg((t.*)::text) FROM ONLY %s t', one.relation::regclass) INTO literals;
    ELSIF top > 0 AND pg_relation_size(one.relation) > 0 THEN
      -- Earlier restores may have filled a small table with dead rows. One that reaches the limit is too large.
      EXECUTE format('SELECT array_agg((t.*)::text) FROM (SELECT * FROM ONLY %s LIMIT $1 / ${MIN_ROW_BYTES} + 1) t
        HAVING sum(greatest(pg_column_size(t.*), ${MIN_ROW_BYTES})) <= $1', one.relation::regclass)
        INTO literals USING ${SMALL_TABLE_BYTES};
    END IF;
    INSERT INTO ${OWN}_saved VALUES (top, one.relation, one.name, one.width, literals);
  END LOOP;
END $$;`;

/** A mark is a saved state that includes the sequences. Rewinding restores both its tables and its sequences. */
const MARKING = `
CREATE OR REPLACE FUNCTION ${OWN}_mark_sequences(top int) RETURNS void LANGUAGE plpgsql AS $$
DECLARE target regclass;
BEGIN
  DELETE FROM ${OWN}_sequences WHERE level >= top;
  PERFORM ${OWN}_compact('${OWN}_sequences');
  FOR target IN SELECT relation FROM ${OWN}_relations WHERE relkind = 'S' LOOP
    EXECUTE format('INSERT INTO ${OWN}_sequences SELECT $1, tableoid, last_value, is_called FROM %s', target) USING top;
  END LOOP;
END $$;

CREATE OR REPLACE FUNCTION ${OWN}_rewind(top int) RETURNS void LANGUAGE plpgsql AS $$
DECLARE is_outer boolean;
BEGIN
  DELETE FROM ${OWN}_saved WHERE level > top;
  is_outer := FOUND;
  IF is_outer THEN
    WITH moved AS (DELETE FROM ${OWN}_outer_log WHERE level >= top RETURNING *)
    INSERT INTO ${OWN}_log SELECT relation, sign, place, literal, fields FROM moved;
  END IF;
  PERFORM ${OWN}_restore(top, is_outer);
  -- A sequence that is newer than the mark starts again. The last value of one that has not been called reads as null.
  PERFORM setval(seqrelid, coalesce(value, seqstart), coalesce(is_called, false))
  FROM ${OWN}_relations r JOIN pg_sequence ON seqrelid = r.relation
    LEFT JOIN ${OWN}_sequences marked ON marked.relation = seqrelid AND level = top
  WHERE CASE WHEN relkind = 'S' AND NOT ${IS_POOLED} THEN
    pg_sequence_last_value(r.relation) IS DISTINCT FROM CASE WHEN is_called THEN value END OR (NOT is_called AND value <> seqstart)
  END;
END $$;`;

/**
 * An insertion runs the functions of indexes, checks, domains and generated columns, which may use names without a schema. They get
 * the database's own search path. All other schemas follow it, because a service may set a path for its connections.
 */
const INSERTING = `
CREATE OR REPLACE FUNCTION ${OWN}_insert(target regclass, literals text[]) RETURNS void LANGUAGE plpgsql ${FIXED_FORMATS} AS $$
DECLARE insertion text; violated text; definition text;
BEGIN
  SELECT format('INSERT INTO %1$s %2$s OVERRIDING SYSTEM VALUE SELECT %3$s FROM unnest($1::%1$s[])',
    target, '(' || columns || ')', columns) INTO insertion
  FROM (SELECT string_agg(quote_ident(attname), ',') FROM pg_attribute
    WHERE attrelid = target AND attnum > 0 AND NOT attisdropped AND attgenerated = '') AS listed (columns);
  SET LOCAL search_path TO DEFAULT;
  PERFORM set_config('search_path', string_agg(quote_ident(nspname), ',' ORDER BY
    array_position(current_schemas(false), nspname), n.oid <> relnamespace, nspname), true)
  FROM pg_namespace n, pg_class c WHERE c.oid = target AND nspname NOT LIKE 'pg\\_%' AND nspname <> 'information_schema';
  EXECUTE insertion USING literals;
EXCEPTION WHEN check_violation THEN
  -- A saved row may violate a check that was added as NOT VALID, or one that reads the clock or another table.
  GET STACKED DIAGNOSTICS violated = CONSTRAINT_NAME;
  SELECT pg_get_constraintdef(oid) INTO definition FROM pg_constraint
  WHERE conrelid = target AND conname = violated AND contype = 'c' AND coninhcount = 0;
  IF NOT FOUND THEN RAISE; END IF;
  EXECUTE format('ALTER TABLE %s DROP CONSTRAINT %I', target, violated);
  PERFORM ${OWN}_insert(target, literals);
  EXECUTE format('ALTER TABLE %s ADD CONSTRAINT %I %s NOT VALID', target, violated, definition);
END $$;`;

/**
 * Sets the columns in `changed` in the row `old`, or inserts them as a row if `old` is null. Returns false if there is no such row.
 * A row is found by its primary key, or else by all its values.
 */
const WRITING = `
CREATE OR REPLACE FUNCTION ${OWN}_write(target regclass, old json, changed json) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE literal text; scope text; assignments text; matches text; written int;
BEGIN
  IF old IS NULL THEN
    EXECUTE format('SELECT json_populate_record(NULL::%s, $1)::text', target) INTO literal USING changed;
    PERFORM ${OWN}_insert(target, ARRAY[literal]);
    RETURN true;
  END IF;
  SELECT CASE relkind WHEN 'r' THEN 'ONLY ' ELSE '' END || target INTO scope FROM pg_class WHERE oid = target;
  SELECT string_agg(format('%1$I = (json_populate_record(t.*, $2)).%1$I', attname), ',') INTO assignments FROM pg_attribute
  WHERE attrelid = target AND attgenerated = '' AND attname::text IN (SELECT json_object_keys(changed));
  IF assignments IS NULL THEN RETURN true; END IF;
  SELECT string_agg(format('stored.%1$I = wanted.%1$I', attname), ' AND ') INTO matches
  FROM pg_constraint JOIN pg_attribute ON attrelid = conrelid AND attnum = ANY (conkey) WHERE conrelid = target AND contype = 'p';
  EXECUTE format('UPDATE %1$s t SET %2$s WHERE (t.tableoid, t.ctid) =
      (SELECT stored.tableoid, stored.ctid FROM %1$s stored, json_populate_record(NULL::%3$s, $1) wanted WHERE %4$s LIMIT 1)',
    scope, assignments, target, coalesce(matches, 'to_jsonb(stored.*) = to_jsonb(wanted.*)')) USING old, changed;
  GET DIAGNOSTICS written = ROW_COUNT;
  RETURN written > 0;
END $$;`;

/** The restore is logged too. Once the rows written since the save are deleted, the log therefore lists what to insert. */
const RESTORING = `
CREATE OR REPLACE FUNCTION ${OWN}_restore_table(target regclass, places tid[], top int, is_outer boolean)
RETURNS void LANGUAGE plpgsql AS $$
DECLARE missing text[]; moved text[]; disabling text; enabling text;
BEGIN
  -- session_replication_role turns off all other triggers, including those of foreign keys.
  SELECT string_agg(format('DISABLE TRIGGER %I', tgname), ','),
    string_agg(format('ENABLE %s TRIGGER %I', CASE tgenabled WHEN 'A' THEN 'ALWAYS' ELSE 'REPLICA' END, tgname), ',')
  INTO disabling, enabling FROM pg_trigger
  WHERE tgrelid = target AND tgenabled IN ('A', 'R') AND tgfoid <> '${OWN}_log_change'::regproc;
  IF disabling IS NOT NULL THEN EXECUTE format('ALTER TABLE %s %s', target, disabling); END IF;

  SELECT literals INTO missing FROM ${OWN}_saved WHERE relation = target AND level = top;
  IF missing IS NOT NULL THEN
    EXECUTE format('DELETE FROM ONLY %s', target);
  ELSE
    EXECUTE format('DELETE FROM ONLY %s WHERE ctid = ANY ($1)', target) USING places;
    -- The restore of a higher level may have moved rows away from their logged places. Only then is the table scanned.
    IF is_outer THEN
      SELECT array_agg(literal) INTO moved FROM ${OWN}_changes WHERE relation = target AND count > 0;
    END IF;
    IF moved IS NOT NULL THEN
      EXECUTE format('DELETE FROM ONLY %s t WHERE (t.*)::text COLLATE "C" IN (SELECT unnest($1))', target) USING moved;
    END IF;
    SELECT array_agg(literal) INTO missing FROM ${OWN}_changes, generate_series(1, -count) WHERE relation = target;
  END IF;
  IF missing IS NOT NULL THEN PERFORM ${OWN}_insert(target, missing); END IF;
  IF enabling IS NOT NULL THEN EXECUTE format('ALTER TABLE %s %s', target, enabling); END IF;
END $$;

CREATE OR REPLACE FUNCTION ${OWN}_restore(top int, is_outer boolean) RETURNS void LANGUAGE plpgsql ${FIXED_FORMATS} AS $$
DECLARE rewritten regclass;
BEGIN
  PERFORM ${OWN}_watch(top, true);
  -- This waits for the transactions that have written, which would otherwise commit into the next trial.
  LOCK ${OWN}_log IN EXCLUSIVE MODE;
  PERFORM ${OWN}_restore_table(relation, array_agg(place), top, is_outer) FROM ${OWN}_log
  WHERE pg_relation_filenode(relation) IS NOT NULL GROUP BY relation;
  SELECT relation INTO rewritten FROM ${OWN}_changes;
  IF FOUND THEN
    RAISE 'the table % was rewritten. Use ALTER TABLE, CLUSTER and VACUUM FULL only in "prepare" or "given"', rewritten
      USING ERRCODE = '${POSTGRES_REFUSAL}';
  END IF;
  IF pg_relation_size('${OWN}_log') > ${BLOATED_BYTES} THEN TRUNCATE ${OWN}_log; ELSE DELETE FROM ${OWN}_log; END IF;
END $$;`;

/**
 * Lists the sequences that can be moved to a range of large IDs. They count upwards, and their values reach only columns that accept any
 * integer of 32 bits, directly or through a foreign key.
 */
const MOVABLE_SEQUENCES = `
WITH filled (sequence, relation, number) AS (
  SELECT objid, refobjid, refobjsubid FROM pg_depend WHERE classid = 'pg_class'::regclass AND deptype IN ('a', 'i')
  UNION ALL
  SELECT refobjid, adrelid, adnum FROM pg_depend JOIN pg_attrdef d ON d.oid = objid WHERE classid = 'pg_attrdef'::regclass
), reached AS (
  TABLE filled
  UNION ALL
  SELECT sequence, conrelid, conkey[array_position(confkey, number::int2)] FROM filled JOIN pg_constraint ON confrelid = relation
)
SELECT relation, ${IS_POOLED} AS "isPooled", relation NOT IN (SELECT sequence FROM filled) AS "isStandalone"
FROM ${OWN}_relations JOIN pg_sequence ON seqrelid = relation
WHERE seqincrement > 0 AND seqmax >= 2e9 AND seqstart < 1e7 AND relation NOT IN (
  SELECT sequence FROM reached JOIN pg_attribute ON (attrelid, attnum) = (relation, number)
  WHERE atttypid NOT IN ('int4'::regtype, 'int8'::regtype)
    OR EXISTS (SELECT FROM pg_constraint WHERE conrelid = relation AND contype = 'c' AND attnum = ANY (conkey))
    OR EXISTS (SELECT FROM pg_partitioned_table WHERE partrelid = relation AND partstrat <> 'h' AND attnum = ANY (partattrs))
) ORDER BY name`;

export const POSTGRES_SQL = {
  databases: `SELECT datname AS name, datname = current_database() AS "isDefault" FROM pg_database
    WHERE datallowconn AND NOT datistemplate ORDER BY 1`,
  /** It also saves level 0. */
  install: `${TABLES} ${LOGGING} ${SAVING} ${INSERTING} ${WRITING} ${RESTORING} ${MARKING} SELECT ${OWN}_save(0)`,
  save: `SELECT ${OWN}_save($1)`,
  markSequences: `SELECT ${OWN}_mark_sequences($1)`,
  omissions: `SELECT CASE relkind WHEN 'm' THEN 'the materialized view ' ELSE 'the foreign table ' END || name AS phrase
    FROM ${OWN}_relations WHERE relkind IN ('m', 'f')
    UNION SELECT 'the large objects' FROM pg_largeobject_metadata ORDER BY 1`,
  movableSequences: MOVABLE_SEQUENCES,
  /** Both return the value that each sequence would have given next. */
  moveSequences: `SELECT sequence AS relation, nextval(sequence) AS next, setval(sequence, start)
    FROM unnest($1::oid[], $2::int[]) AS moves (sequence, start) WHERE coalesce(pg_sequence_last_value(sequence), 0) < start`,
  lastValues:
    'SELECT seqrelid AS relation, pg_sequence_last_value(seqrelid) AS last FROM pg_sequence WHERE seqrelid = ANY ($1::oid[])',
  placeSequence: 'SELECT nextval($1::oid) AS next, setval($1::oid, $2, false)',
  watch: `SELECT ${OWN}_watch($1, true)`,
  changes: `SELECT
      (SELECT name FROM ${OWN}_relations WHERE relation = root) AS name,
      (SELECT array_agg(attname::text ORDER BY array_position(conkey, attnum))
        FROM pg_constraint JOIN pg_attribute ON attrelid = conrelid AND attnum = ANY (conkey)
        WHERE conrelid = root AND contype = 'p') AS "primaryKey",
      json_agg(json_build_array(fields, count) ORDER BY literal) AS rows
    FROM (SELECT *, coalesce(pg_partition_root(relation)::oid, relation) AS root FROM ${OWN}_changes LIMIT $1) changes
    GROUP BY root ORDER BY 1`,
  write: `SELECT ${OWN}_write(relation, $2, $3) AS "isWritten" FROM ${OWN}_relations WHERE name = $1 AND relkind IN ('r', 'p')`,
  restore: `SELECT ${OWN}_restore($1, false)`,
  rewind: `SELECT ${OWN}_rewind($1)`,
};
