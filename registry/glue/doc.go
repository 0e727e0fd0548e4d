// Package glue reads published versions from a schema registry of AWS Glue.
//
// Call [Open]; the [Registry] is an evctl.Source, and tells which version the UUID
// in a serializer's header means. Credentials, and the region unless one is given,
// are found as every AWS tool finds them. It needs the permissions
// glue:GetRegistry, glue:GetSchema and glue:GetSchemaVersion, and makes fewer calls
// with glue:ListSchemaVersions.
//
// Only [Registry.Register] writes. There is no dry run: Glue checks only the
// versions that it keeps.
//
// Versions in the state AVAILABLE count as published. Glue checks a new version only against the
// versions from the schema's checkpoint on. The gate also checks the earlier versions, because
// their events may still exist.
package glue
