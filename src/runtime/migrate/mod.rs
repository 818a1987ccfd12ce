//! Converts what earlier releases have stored, so that the rest of the runtime knows one format of each file.
//!
//! A start reads an old file through its conversion, and writes the result only after all its checks have passed. Each
//! file is replaced atomically and independently of the others. A refused start therefore converts nothing, and one
//! that meets a crash or a full disk can be repeated. Synod 0.1.1 reads every format that is written.
//!
//! | data | conversion |
//! | --- | --- |
//! | a replica's state files in formats 1 to 3 | [`state_file`] rewrites them in format 4. |
//! | backups in formats 1 to 3 | [`state_file`] converts them while they are read. The file stays as it is. |
//! | a member record with fields that are no longer written | [`member_record`] converts it for the next save. |
//! | node storage in formats 1 to 5 | Its content is valid in format 6, so `Disk` only raises the number. |
//! | the entries of a replicated log | None. Each names its encoding, and stays until a snapshot supersedes it. |
//!
//! An entry of a log must never be rewritten: replicas rely on equal entries at an equal index and term, and the
//! digests of sessions cover their bytes. No conversion needs the application's types, so none can misread a value.

pub mod member_record;
pub mod state_file;
#[cfg(test)]
mod tests;
