-- The definitions that the RFC's rules read, as statements: tables, unique keys, checks and publications.
WITH tables AS (
  SELECT c.oid, c.relname, c.relkind, c.relispartition, c.relpersistence, c.relreplident, format('%I.%I', n.nspname, c.relname) AS name,
    (SELECT count(*) FROM pg_partition_ancestors(c.oid)) AS depth
  FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
  WHERE c.relkind IN ('r', 'p') AND n.nspname !~ '^(pg_|information_schema$)'
), statements AS (
  SELECT greatest(t.depth, 1) AS step, t.name, 1 AS part, format('CREATE %sTABLE %s %s%s;', CASE t.relpersistence WHEN 'u' THEN 'UNLOGGED ' END, t.name,
    CASE WHEN t.relispartition
      THEN (SELECT format('PARTITION OF %s DEFAULT', parent.name) FROM pg_inherits i JOIN tables parent ON parent.oid = i.inhparent WHERE i.inhrelid = t.oid)
      ELSE (SELECT format(E'(\n%s\n)', string_agg(format('  %I %s%s', a.attname, format_type(a.atttypid, a.atttypmod), CASE WHEN a.attnotnull THEN ' NOT NULL' END), E',\n' ORDER BY a.attnum))
        FROM pg_attribute a WHERE a.attrelid = t.oid AND a.attnum > 0 AND NOT a.attisdropped)
    END, ' PARTITION BY ' || pg_get_partkeydef(t.oid)) AS text
  FROM tables t
  UNION ALL
  SELECT 1, t.name, 2, format('ALTER TABLE %s ADD CONSTRAINT %I %s;', t.name, k.conname, pg_get_constraintdef(k.oid))
  FROM tables t JOIN pg_constraint k ON k.conrelid = t.oid
  WHERE NOT t.relispartition AND k.contype IN ('p', 'u', 'c')
  UNION ALL
  SELECT 1, t.name, 3, pg_get_indexdef(i.indexrelid) || ';'
  FROM tables t JOIN pg_index i ON i.indrelid = t.oid
  WHERE NOT t.relispartition AND i.indisunique AND i.indisvalid
    AND NOT EXISTS (SELECT FROM pg_constraint k WHERE k.conindid = i.indexrelid AND k.contype IN ('p', 'u'))
  UNION ALL
  SELECT greatest(t.depth, 1), t.name, 4, format('ALTER TABLE %s REPLICA IDENTITY %s;', t.name, coalesce(
    (SELECT format('USING INDEX %I', c.relname) FROM pg_index i JOIN pg_class c ON c.oid = i.indexrelid WHERE i.indrelid = t.oid AND i.indisreplident),
    CASE t.relreplident WHEN 'f' THEN 'FULL' ELSE 'NOTHING' END))
  FROM tables t WHERE t.relreplident <> 'd'
  UNION ALL
  SELECT 1000, p.pubname, 1, format('CREATE PUBLICATION %I%s WITH (publish = %L, publish_via_partition_root = %s);', p.pubname,
    CASE WHEN p.puballtables THEN ' FOR ALL TABLES' END,
    concat_ws(', ', CASE WHEN p.pubinsert THEN 'insert' END, CASE WHEN p.pubupdate THEN 'update' END, CASE WHEN p.pubdelete THEN 'delete' END, CASE WHEN p.pubtruncate THEN 'truncate' END),
    p.pubviaroot::text)
  FROM pg_publication p
  UNION ALL
  -- The rules ask only whether a row filter or a column list exists. PostgreSQL 14 has neither column.
  SELECT 1000, p.pubname, 2, format('ALTER PUBLICATION %I ADD TABLE %s%s;', p.pubname, t.name,
    CASE WHEN coalesce(to_jsonb(r) ->> 'prqual', to_jsonb(r) ->> 'prattrs') IS NOT NULL THEN ' WHERE (filtered)' END)
  FROM pg_publication p CROSS JOIN tables t LEFT JOIN pg_publication_rel r ON r.prpubid = p.oid AND r.prrelid = t.oid
  WHERE NOT p.puballtables AND (r.prrelid IS NOT NULL OR NOT t.relispartition AND EXISTS (
    SELECT FROM pg_publication_tables v WHERE v.pubname = p.pubname AND format('%I.%I', v.schemaname, v.tablename) = t.name))
)
SELECT text FROM statements ORDER BY step, name COLLATE "C", part, text COLLATE "C"
