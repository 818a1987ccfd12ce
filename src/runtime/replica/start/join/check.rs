//! Checks that a joining replica's program fits the cluster, before anything is committed.

use crate::runtime::codec::Encoding;
use crate::runtime::env::fs;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::machine::application::Application;
use crate::runtime::replica::shared::Shared;
use crate::runtime::replica::start::options::Options;
use crate::runtime::replica::start::{directory, initial_state};
use crate::runtime::replica::storage::INITIAL;
use crate::runtime::replica::storage::state_file::Reader;
use crate::runtime::replica::versions::program::{PROGRAM, Program};
use serde::{Deserialize, Serialize};
use std::io::Cursor;

/// The largest initial state that a member sends, in bytes.
const MAX_INITIAL_STATE: usize = 1 << 20;

/// What a member says about the application.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Description {
    algorithm: String,
    founders: usize,
    encoding: Encoding,
    program: Program,
    /// The file with the initial state, if the member has one that is small enough.
    initial_state: Option<Vec<u8>>,
}

impl Description {
    /// This reads a file.
    pub(super) fn of(shared: &Shared) -> Option<Self> {
        let members = &shared.members;
        Some(Description {
            algorithm: members.algorithm().into(),
            founders: members.founders(),
            encoding: members.encoding(),
            program: members.announced(PROGRAM)?,
            initial_state: fs::read(&shared.settings.directory.join(INITIAL))
                .ok()
                .filter(|file| file.len() <= MAX_INITIAL_STATE),
        })
    }

    /// Fails unless this machine and these options can serve in the cluster.
    pub(crate) fn check<A: Application>(&self, machine: &A, options: &Options) -> Result<(), Error> {
        let algorithm = options.algorithm::<A>();
        let mut own = directory::describe(machine, options, &algorithm, self.founders, None)?;
        own.has_names = self.encoding == Encoding::Cbor;
        let theirs = &self.program;
        let objection = if algorithm != self.algorithm {
            Some(format!("its members are of the kind {:?}, and this one is a {algorithm:?}", self.algorithm))
        } else if let Err(reason) = own.check_version(theirs.common_version) {
            Some(reason)
        } else {
            own.announced().objection(theirs).or_else(|| self.objection_to_initial_state(machine, &own, options))
        };
        objection.map_or(Ok(()), |reason| Err(Error::Invalid(format!("cannot join the cluster: {reason}"))))
    }

    /// The rule is that of a restart: the upgrades must turn the member's initial state into this program's.
    fn objection_to_initial_state(
        &self,
        machine: &impl Application,
        own: &Program,
        options: &Options,
    ) -> Option<String> {
        const DIFFERS: &str = "its initial state differs, so it runs another application";
        if own.version() == self.program.version() && own.initial != self.program.initial {
            return Some(DIFFERS.into());
        }
        let open = || Reader::open(Box::new(Cursor::new(self.initial_state.clone()?))).ok();
        let stored = open().and_then(|(header, reader)| initial_state::tag_of_values(&header, reader).ok())?;
        let (header, mut reader) = open()?;
        // A file that this program cannot read for certain proves nothing. The replica will start from a snapshot.
        let is_converted = options.upgrades.converts_parts_of(header.tag.version);
        let may_be_misread = stored.encoding != self.encoding && !is_converted;
        if may_be_misread || options.upgrades.since(header.tag).is_err() {
            return None;
        }
        match machine.is_initial_state(header.tag, Box::new(reader.chunks()), &options.upgrades) {
            Ok(is_same) => (!is_same).then(|| DIFFERS.into()),
            Err(error) => Some(format!("this program cannot read its initial state: {error}")),
        }
    }
}
