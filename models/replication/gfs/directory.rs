//! The expected content of a directory below `/home`, which only one client uses.

use std::collections::BTreeMap;
use synod::replication::gfs::{Answer, Error, FileId, Path, Query};

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Directory {
    files: BTreeMap<Path, FileId>,
    /// The ID of the last file that the client has created.
    last: FileId,
    pending: Option<Query>,
    /// Whether a change has got no response, so that the content is unknown.
    is_unknown: bool,
    pub has_wrong_response: bool,
}

impl Directory {
    /// Returns `true` if a query concerns such a directory.
    pub fn covers(query: &Query) -> bool {
        use Query::{Create, Delete, List, Open, Rename};
        let (Create(path, _) | Delete(path) | Rename(path, _) | Open(path) | List { directory: Some(path), .. }) =
            query
        else {
            return false;
        };
        path.as_str().starts_with("/home/")
    }

    pub fn start(&mut self, query: &Query) {
        self.pending = Some(query.clone());
    }

    /// Handles the result of any operation of the client.
    pub fn end(&mut self, result: &Result<Answer, Error>) {
        let Some(query) = self.pending.take().filter(|_| !self.is_unknown) else { return };
        if *result == Err(Error::TimedOut) {
            self.is_unknown = !query.is_read_only();
        } else {
            self.has_wrong_response |= !self.apply(query, result);
        }
    }

    /// Applies a query, and returns whether its result is right.
    fn apply(&mut self, query: Query, result: &Result<Answer, Error>) -> bool {
        let files = &mut self.files;
        match (query, result) {
            (Query::Create(path, _), Ok(Answer::File(file))) => {
                files.insert(path, file.id).is_none() && std::mem::replace(&mut self.last, file.id) < file.id
            }
            (Query::Open(path), Ok(Answer::File(file))) => files.get(&path) == Some(&file.id),
            (Query::Delete(path), Ok(Answer::File(file))) => files.remove(&path) == Some(file.id),
            (Query::Rename(from, to), Ok(Answer::File(file))) => {
                files.remove(&from) == Some(file.id) && files.insert(to, file.id).is_none()
            }
            (Query::List { after, .. }, Ok(Answer::Paths(paths))) => {
                files.keys().filter(|path| Some(*path) > after.as_ref()).eq(paths)
            }
            (Query::Create(path, _) | Query::Rename(_, path), Err(Error::Exists)) => files.contains_key(&path),
            (Query::Open(path) | Query::Delete(path) | Query::Rename(path, _), Err(Error::NotFound)) => {
                !files.contains_key(&path)
            }
            _ => false,
        }
    }
}
