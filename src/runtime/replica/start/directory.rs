//! Opens a replica's directory, and checks that the program fits what is in it.

use super::initial_state;
use super::options::Options;
use super::seed::{self, Seed};
use crate::consensus::replicated_log::DurableOf;
use crate::runtime::codec::Encoding;
use crate::runtime::env::{self, Milestone, fs};
use crate::runtime::host::Members;
use crate::runtime::migrate;
use crate::runtime::node::hosting::Site;
use crate::runtime::replica::applier::DIVERGED;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::log::engine::Consensus;
use crate::runtime::replica::log::stand_in::StandIn;
use crate::runtime::replica::machine::application::Application;
use crate::runtime::replica::storage::journal::Journal;
use crate::runtime::replica::storage::recorded_digest::{RecordedDigest, ReplayDiffers};
use crate::runtime::replica::storage::state_file::Medium;
use crate::runtime::replica::storage::{DIGEST, INITIAL, RECORD, STATE};
use crate::runtime::replica::values::encoding::{Undecodable, Unencodable};
use crate::runtime::replica::values::numbering::NUMBERING;
use crate::runtime::replica::values::tag::Tag;
use crate::runtime::replica::values::tagged::Tagged;
use crate::runtime::replica::values::upgrade::Upgrades;
use crate::runtime::replica::versions::program::{
    AWAITS_STATE, Baseline, FOUNDING_VERSION, ORIGIN, PROGRAM, Program, convert,
};
use crate::runtime::store::disk::{self, Changes};
use crate::runtime::store::{Disk, Store};
use std::any::type_name;
use std::path::Path;

/// Describes the program, before its machine is loaded. `recorded` is the program of the last start.
pub(super) fn describe<A: Application>(
    machine: &A,
    options: &Options,
    algorithm: &str,
    founders: usize,
    recorded: Option<&Program>,
) -> Result<Program, Error> {
    let mut checksum = crc32fast::Hasher::new();
    checksum.update(format!("{algorithm} {founders}").as_bytes());
    let hashed = machine.hash_initial_state(&mut checksum);
    hashed.map_err(|error| Error::Invalid(format!("cannot encode the initial state: {error}")))?;
    let formats = options.upgrades.formats(A::format()).map_err(Error::Invalid)?;
    let build = format!("{} {} {}", env::executable(), type_name::<A>(), options.upgrades.version());
    Ok(Program {
        initial: checksum.finalize(),
        initial_state: initial_state::fingerprint(machine, recorded.map(|program| program.initial_state)),
        formats,
        common_version: 0,
        seed: None,
        baseline: Baseline::default(),
        has_names: false,
        lacking: Default::default(),
        build: Some(crc32fast::hash(build.as_bytes())),
        other_builds: Default::default(),
        format_in_effect: None,
        previous: None,
    })
}

/// Refuses to create a directory if the machine is evidence that the replica had one. Changes nothing.
pub(crate) fn check_first_start(machine: &impl Application, options: &Options, site: &Site) -> Result<(), Error> {
    let path = site.directory.display();
    if fs::exists(&site.directory.join(disk::FILE)) {
        return Err(Error::Invalid(format!(
            "{path} holds the storage of a plain node; give the replica a new directory"
        )));
    }
    let applied = machine.applied().map_err(Error::machine)?;
    if site.has_record() {
        Ok(())
    } else if applied > 0 && options.seed.is_none() {
        Err(Error::LostState(format!("its machine has applied {applied} commands, but {path} has no {RECORD}")))
    } else if fs::exists(&site.directory.join(STATE)) {
        Err(Error::LostState(format!("{path} has the state of a machine, but no {RECORD}")))
    } else {
        Ok(())
    }
}

/// Opens or creates the log and the member record, and loads the machine.
pub(crate) fn open<E: Consensus, A: Application>(
    machine: &mut A,
    options: &Options,
    site: &Site,
) -> Result<(Disk<E::Storage, Changes>, Members, Program), Error> {
    let (mut store, members) = open_log::<E>(options, site)?;
    Milestone::LogOpened.reach();
    let log = store.found().map(E::durable).filter(|durable| durable.log.last().index > 0);
    let mut start = Start::new(machine, options, site, &members)?;
    let first_log = match (options.seed.as_ref().filter(|_| members.is_new()), log) {
        (Some(Seed::Backup { file, resets_time }), _) => Some(start.restore(file, *resets_time)?),
        (Some(Seed::Survivor(directory)), _) => Some(start.recover::<E>(directory)?),
        (None, Some(log)) => start.restart(log).map(|()| None)?,
        (None, None) => start.first().map(|()| None)?,
    };
    let program = start.finish(first_log.is_some())?;
    Milestone::MachineLoaded.reach();
    // The machine is durable by now, so the log may claim that it has the commands up to its snapshot.
    if let Some(log) = first_log {
        Milestone::MachineSeeded.reach();
        store.save(&log.into()).map_err(Error::store)?;
        Milestone::FirstLogSaved.reach();
        drop(store);
        store = Disk::open(Site::storage_in(&site.directory), &site.owner).map_err(Error::store)?;
    }
    program.record(&members);
    // Until this is saved, the next start discards a new directory and begins again.
    site.complete(&members)?;
    Ok((store, members, program))
}

/// Opens or creates the log and the member record. Those that have taken no step follow corrected options.
fn open_log<E: Consensus>(options: &Options, site: &Site) -> Result<(Disk<E::Storage, Changes>, Members), Error> {
    let seed_of = |members: &Members| members.get(PROGRAM).and_then(|program: Program| program.seed);
    let has_seed = |members: &Members| options.seed.as_ref().is_none_or(|seed| seed.matches(seed_of(members)));
    // A restored log names the founders.
    let has_founders = |members: &Members| seed_of(members).is_none() || members.founders() == options.founders;
    let (store, members) = site.open::<E::Storage, Changes>(|it| has_seed(it) && has_founders(it))?;
    if !members.is_new() && !has_seed(&members) {
        let path = site.directory.display();
        if seed_of(&members).is_none() {
            return Err(Error::Invalid(format!(
                "{path} holds another cluster's data; restore or recover into a new one"
            )));
        }
        // The file may be that of a nightly backup, and the options may be unable to change.
        tracing::warn!(
            "{path} was restored from an earlier backup, and keeps its data; a restore needs a new directory"
        );
    }
    let durable = store.found().map(E::durable);
    if durable.is_none_or(|durable| durable.ballot == Default::default() && durable.log.last().index == 0) {
        site.correct(&members);
    }
    Ok((store, members))
}

/// A start of a replica whose log is open. It is a first start, a restart, a restore or a recovery.
struct Start<'s, A> {
    machine: &'s mut A,
    options: &'s Options,
    site: &'s Site,
    members: &'s Members,
    program: Program,
    /// The program of the last start.
    recorded: Option<Program>,
    state: Medium,
    initial: Medium,
}

impl<'s, A: Application> Start<'s, A> {
    fn new(machine: &'s mut A, options: &'s Options, site: &'s Site, members: &'s Members) -> Result<Self, Error> {
        // A joining replica may have adopted postcard since it recorded its program.
        let recorded = members.get::<Program>(PROGRAM).map(|it| Program { has_names: members.wants_cbor(), ..it });
        let mut program = describe(machine, options, &site.owner.algorithm, members.founders(), recorded.as_ref())?;
        members.choose_encoding(options.config.encoding).map_err(Error::Invalid)?;
        program.has_names = members.wants_cbor();
        if let Some(recorded) = &recorded {
            program.seed = recorded.seed;
            program.succeed(recorded, members.ids().into_iter().filter(|id| *id != members.id()));
        }
        machine.renumber(members.get(NUMBERING).unwrap_or_default());
        let state = Medium(site.directory.join(STATE));
        let initial = Medium(site.directory.join(INITIAL));
        Ok(Start { machine, options, site, members, program, recorded, state, initial })
    }

    /// Starts with an empty log. No data depends on the program of an earlier attempt, so any other may take over.
    fn first(&mut self) -> Result<(), Error> {
        // A peer that has accepted that program may still run it, and be down now.
        if !self.members.known_peers().is_empty() {
            self.program.learn_format_in_effect(&self.recorded);
        }
        self.discard_earlier_attempt()?;
        if self.members.is_founder() {
            self.members.set(FOUNDING_VERSION, self.program.version());
        } else {
            self.members.set(AWAITS_STATE, true);
        }
        self.load(None, Vec::new)
    }

    /// Continues with the stored state, if this program can take over from the last one.
    fn restart(&mut self, log: &DurableOf<StandIn>) -> Result<(), Error> {
        let recorded = self.recorded.take();
        let machine = StandIn::new(A::IS_ON_DISK, self.members.founders());
        self.load(recorded, || seed::apply_all(log, machine).application_commands())
    }

    /// Begins with the state in a backup, and returns the log of the new cluster.
    fn restore(&mut self, file: &Path, resets_time: bool) -> Result<DurableOf<StandIn>, Error> {
        self.discard_earlier_attempt()?;
        self.load(None, Vec::new)?;
        let log = seed::restore(file, resets_time, self.machine, &mut self.program, self.options)?;
        self.members.set(NUMBERING, self.machine.numbering());
        Ok(log)
    }

    /// Continues with the state and the log of a survivor, and returns the log of the new cluster.
    fn recover<E: Consensus>(&mut self, directory: &Path) -> Result<DurableOf<StandIn>, Error> {
        self.discard_earlier_attempt()?;
        let survivor = seed::read_survivor::<E>(directory, self.site, A::IS_ON_DISK)?;
        self.members.set(NUMBERING, &survivor.machine.numbering);
        self.machine.renumber(survivor.machine.numbering.clone());
        self.load(survivor.program.clone(), || survivor.machine.application_commands())?;
        self.program.seed = Some(self.members.store().get().into());
        Ok(survivor.recover(self.machine.applied().map_err(Error::machine)?, self.members))
    }

    fn discard_earlier_attempt(&mut self) -> Result<(), Error> {
        if self.members.is_new() {
            self.state.remove().map_err(Error::store)?;
        }
        // Peers may know the origin already, so it stays as long as the initial state does.
        let is_unchanged = || initial_state::matches(self.machine, &self.initial, &self.options.upgrades);
        if self.recorded.is_none() || !is_unchanged().is_ok_and(|is_unchanged| is_unchanged) {
            self.initial.remove().map_err(Error::store)?;
            self.members.set(ORIGIN, self.program.initial);
        }
        Ok(())
    }

    /// Makes the machine durable, and returns the program. `is_seeded` says that it was restored or recovered.
    fn finish(self, is_seeded: bool) -> Result<Program, Error> {
        let Start { machine, options, members, mut program, .. } = self;
        if let Some(journal) = machine.journal_mut() {
            let may_roll_back = !is_seeded && program.has_undeclared_change();
            journal.is_held = may_roll_back || program.participant(members).is_withdrawing();
        } else if options.upgrades.converts_parts_of(program.common_version) {
            // The machine has converted its own files.
            program.previous = None;
        }
        // After a crash of the process, what the machine reports may be in the page cache alone.
        match machine.flush() {
            // Opening the journal has synced it.
            Err(error) if error.is::<Unencodable>() && !is_seeded => tracing::error!("{error}"),
            flushed => {
                flushed.map_err(Error::machine)?;
                if let Some(journal) = machine.journal() {
                    journal.check_durable(journal.index);
                }
            }
        }
        Ok(program)
    }

    /// Loads the machine from its files, if the program can take over from the `recorded` one, and can read the
    /// commands that the log retains.
    fn load(&mut self, recorded: Option<Program>, log: impl FnOnce() -> Vec<Tagged>) -> Result<(), Error> {
        let Some(recorded) = recorded else {
            if self.program.version() > 0 {
                self.program.previous = Some(self.program.announced().formats.into_iter().rev().skip(1).collect());
            }
            return self.load_machine(&self.options.upgrades, false);
        };
        let (&version, written) =
            recorded.formats.last_key_value().ok_or_else(|| Error::store("the record has no format"))?;
        let encoding = if recorded.has_names { self.members.encoding() } else { Encoding::Postcard };
        let tag = Tag::new(version, encoding);
        let reader = self.program.reader(tag, written, &self.options.upgrades).map_err(Error::Invalid)?;
        let has_changed = self.program.formats[&version] != *written;
        self.program.common_version = recorded.common_version.min(self.program.version());
        self.program.learn_format_in_effect([&recorded]);
        self.program.previous = Some(recorded.formats);
        // A follower may need any of these commands, even those that this machine has applied.
        for command in if has_changed { log() } else { Vec::new() } {
            if command.tag.version == version {
                reader.check_command(command.tag, &command.bytes).map_err(|error| unreadable(version, &*error))?;
            }
        }
        self.load_machine(&reader, has_changed).map_err(|error| match error {
            Error::Machine(error) if has_changed && error.is::<Undecodable>() => unreadable(version, &*error),
            error => error,
        })
    }

    fn load_machine(&mut self, reader: &Upgrades, has_changed_types: bool) -> Result<(), Error> {
        // The file may be that of a program that was rolled back, or older than the upgrades that the data needs, or in
        // postcard that other types could misread.
        let is_unreadable = |tag: Tag| {
            reader.since(tag).is_err() || reader.changed_layout.is_some() && tag.encoding == Encoding::Postcard
        };
        let stored = initial_state::tag(&self.initial).map_err(|error| Error::machine(self.initial.named(error)))?;
        let is_unreadable = stored.is_some_and(is_unreadable);
        if !is_unreadable {
            self.compare_initial_state(reader, has_changed_types)?;
        }
        let expected = self.expected_digest(reader)?;
        let Start { machine, options, members, state, .. } = self;
        if let Some(journal) = machine.journal_mut() {
            state.sync_or_rewrite().map_err(|error| Error::machine(state.named(error.into())))?;
            *journal = Journal::new(state.clone(), reader.clone(), options.limits.journal());
            journal.encoding = members.encoding();
            journal.expected = expected;
        }
        machine.load().map_err(|error| match error.downcast::<ReplayDiffers>() {
            Ok(differs) => Error::Invalid(differs.to_string()),
            Err(error) => Error::machine(error),
        })?;
        if let Some(journal) = machine.journal_mut() {
            // From now on it may have postcard of this program's own types.
            journal.upgrades = options.upgrades.clone();
        }
        // This comes last, so that a start that is refused changes nothing. The next start writes the file again.
        if is_unreadable {
            self.initial.remove().map_err(Error::store)?;
        }
        // The journal has measured the file as it is after this, so nothing may be appended before.
        for file in [&self.state, &self.initial] {
            migrate::state_file::convert(&file.0).map_err(Error::store)?;
        }
        Ok(())
    }

    /// Returns the digest that this program's replay must reach, if it can compute a comparable one.
    fn expected_digest(&self, reader: &Upgrades) -> Result<Option<RecordedDigest>, Error> {
        // A state that has diverged is replaced before it serves, and the fix for that may well change `apply`.
        if A::IS_ON_DISK || !self.options.compares_states || self.members.get(DIVERGED) == Some(true) {
            return Ok(None);
        }
        let file = Medium(self.site.directory.join(DIGEST));
        let recorded = RecordedDigest::read(&file.0).map_err(|error| Error::machine(file.named(error.into())))?;
        let version = self.program.version();
        let unconverted = recorded.filter(|recorded| !reader.converts_parts_of(recorded.version));
        Ok(unconverted.and_then(|recorded| recorded.for_program(version, &self.program.formats[&version].part)))
    }

    /// Fails if the initial state has changed. The machine must not be loaded yet.
    fn compare_initial_state(&self, reader: &Upgrades, has_changed_types: bool) -> Result<(), Error> {
        let Start { machine, program, initial, .. } = self;
        let failed = |error| Error::machine(initial.named(error));
        if !initial_state::matches(&**machine, initial, reader).map_err(failed)? {
            return Err(Error::Invalid(
                "the initial state differs from the one with which this replica was created; undo that, and make the \
                 change with a command"
                    .into(),
            ));
        }
        // The previous program may return, and could not read a file with the new types.
        if has_changed_types {
            return Ok(());
        }
        let encoding = self.members.encoding();
        let tag = Tag::new(program.version(), encoding);
        initial_state::store(&**machine, initial, tag, program.common_version == program.version()).map_err(failed)
    }
}

/// Returns the refusal of a program whose changed types cannot read the data of this version.
fn unreadable(version: u32, error: &(dyn std::error::Error + 'static)) -> Error {
    Error::Invalid(match error.downcast_ref() {
        Some(Undecodable(cause)) => {
            format!("the types of version {version} have changed: {cause}; {}", convert(version))
        }
        None => error.to_string(),
    })
}
