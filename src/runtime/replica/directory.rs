//! Opens a replica's directory, and checks that the program fits what is in it.

use super::application::Application;
use super::backup::{self, Seed};
use super::encoding::Unencodable;
use super::engine::Consensus;
use super::format::tag;
use super::journal::Journal;
use super::program::{ORIGIN, PROGRAM, Program};
use super::state_file::Medium;
use super::{Error, Options};
use crate::runtime::env::{self, fs};
use crate::runtime::host::{Members, Site};
use crate::runtime::store::Disk;
use crate::runtime::store::disk::{self, Changes};
use crate::runtime::{Encoding, Store};
use std::any::type_name;

/// The member record.
pub(in crate::runtime) const RECORD: &str = "replica.json";

/// The journal of a machine in memory.
pub(super) const STATE: &str = "replica.state";

/// The initial state of a machine in memory.
pub(super) const INITIAL: &str = "replica.initial";

/// Describes the program, before its machine is loaded.
fn describe<A: Application>(machine: &A, options: &Options, site: &Site, founders: usize) -> Result<Program, Error> {
    let mut checksum = crc32fast::Hasher::new();
    checksum.update(format!("{} {founders}", site.owner.algorithm).as_bytes());
    let hashed = machine.hash_initial_state(&mut checksum);
    hashed.map_err(|error| Error::Invalid(format!("cannot encode the initial state: {error}")))?;
    let formats = options.upgrades.formats(A::format()).map_err(Error::Invalid)?;
    let build = format!("{} {} {}", env::executable(), type_name::<A>(), options.upgrades.version());
    Ok(Program {
        initial: checksum.finalize(),
        formats,
        common_version: 0,
        seed: None,
        assigns_ids: true,
        has_names: false,
        lacking: Default::default(),
        activates: true,
        build: Some(crc32fast::hash(build.as_bytes())),
        other_builds: Default::default(),
        previous: None,
    })
}

/// Refuses to create a directory if the machine is evidence that the replica had one. Changes nothing.
pub(super) fn check_first_start(machine: &impl Application, options: &Options, site: &Site) -> Result<(), Error> {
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
pub(super) fn open<E: Consensus, A: Application>(
    machine: &mut A,
    options: &Options,
    site: &Site,
) -> Result<(Disk<E::Storage, Changes>, Members, Program), Error> {
    let seed_of = |members: &Members| members.get(PROGRAM).and_then(|program: Program| program.seed);
    let has_seed = |members: &Members| options.seed.as_ref().is_none_or(|seed| seed.matches(seed_of(members)));
    // A restored log names the founders.
    let has_founders = |members: &Members| seed_of(members).is_none() || members.founders() == options.founders;
    let (mut store, members) = site.open::<E::Storage, Changes>(|it| has_seed(it) && has_founders(it))?;
    let [state, initial] = [STATE, INITIAL].map(|name| Medium(site.directory.join(name)));
    if !members.is_new() && !has_seed(&members) {
        let path = site.directory.display();
        return Err(Error::Invalid(format!("{path} holds another cluster's data; restore or recover into a new one")));
    }
    let durable = store.found().map(E::durable);
    if durable.is_none_or(|durable| durable.ballot == Default::default() && durable.log.last().index == 0) {
        site.correct(&members);
    }
    // Until a replica has an entry, nothing depends on its program.
    let is_empty = durable.is_none_or(|durable| durable.log.last().index == 0);
    if members.is_new() {
        state.remove().map_err(Error::store)?;
    }
    let mut program = describe(machine, options, site, members.founders())?;
    // A joining replica may have adopted postcard since it recorded its program.
    let recorded = members.get::<Program>(PROGRAM).map(|it| Program { has_names: members.wants_cbor(), ..it });
    members.choose_encoding(options.config.encoding).map_err(Error::Invalid)?;
    program.has_names = members.wants_cbor();
    program.seed = recorded.as_ref().and_then(|recorded| recorded.seed);
    if let Some(recorded) = &recorded {
        program.succeed(recorded, members.ids().into_iter().filter(|id| *id != members.id()));
    }
    let has_initial_state = || machine.has_initial_state(&initial, &options.upgrades, false).is_ok_and(|has| has);
    if is_empty && !(recorded.is_some() && has_initial_state()) {
        initial.remove().map_err(Error::store)?;
        members.set(ORIGIN, program.initial);
    }
    let recorded = recorded.filter(|_| !is_empty);
    let first_log = match options.seed.as_ref().filter(|_| members.is_new()) {
        None => load(machine, &mut program, recorded, [state, initial], options).map(|()| None)?,
        Some(Seed::Backup(file)) => {
            load(machine, &mut program, None, [state, initial], options)?;
            Some(backup::restore(file, machine, &mut program, options)?)
        }
        Some(Seed::Survivor(directory)) => {
            let survivor = backup::read_survivor::<E>(directory, site, A::IS_ON_DISK)?;
            load(machine, &mut program, survivor.program.clone(), [state, initial], options)?;
            program.seed = Some(members.store().get().into());
            Some(survivor.recover(machine.applied().map_err(Error::machine)?, &members))
        }
    };
    if let Some(journal) = machine.journal_mut() {
        journal.is_held =
            first_log.is_none() && program.has_undeclared_change() || program.participant(&members).is_withdrawing();
        if first_log.is_some() && members.wants_cbor() {
            journal.use_cbor();
        }
    } else if options.upgrades.converts_parts_of(program.common_version) {
        // The machine has converted its own files.
        program.previous = None;
    }
    // After a crash of the process, what the machine reports may be in the page cache alone.
    match machine.flush() {
        // Opening the journal has synced it.
        Err(error) if error.is::<Unencodable>() && first_log.is_none() => tracing::error!("{error}"),
        flushed => {
            flushed.map_err(Error::machine)?;
            if let Some(journal) = machine.journal() {
                journal.check_durable(journal.index);
            }
        }
    }
    if let Some(log) = first_log {
        store.save(&log.into()).map_err(Error::store)?;
        drop(store);
        store = Disk::open(Site::storage_in(&site.directory), &site.owner).map_err(Error::store)?;
    }
    program.record(&members);
    site.complete(&members)?;
    Ok((store, members, program))
}

/// Loads the machine from its state and initial files, if the program can take over from the `recorded` one.
fn load(
    machine: &mut impl Application,
    program: &mut Program,
    recorded: Option<Program>,
    [state, initial]: [Medium; 2],
    options: &Options,
) -> Result<(), Error> {
    if let Some(recorded) = recorded {
        let (version, format) =
            recorded.formats.last_key_value().ok_or_else(|| Error::store("the record has no format"))?;
        let encoding = if recorded.has_names { Encoding::Cbor } else { Encoding::Postcard };
        program.check_reads(tag(*version, encoding), format).map_err(Error::Invalid)?;
        program.common_version = recorded.common_version.min(program.version());
        program.previous = Some(recorded.formats);
    } else if program.version() > 0 {
        program.previous = Some(program.formats.clone().into_iter().rev().skip(1).collect());
    }
    let failed = |error| Error::machine(initial.named(error));
    // The file may be that of a program that was rolled back, or older than the upgrades that the data needs.
    if initial.open().map_err(failed)?.is_some_and(|(header, _)| options.upgrades.since(header.version).is_err()) {
        initial.remove().map_err(Error::store)?;
    }
    let may_convert = program.common_version == program.version() && !program.has_undeclared_change();
    if !machine.has_initial_state(&initial, &options.upgrades, may_convert).map_err(failed)? {
        return Err(Error::Invalid(
            "the initial state differs from the one with which this replica was created; undo that, and make the \
             change with a command"
                .into(),
        ));
    }
    if let Some(journal) = machine.journal_mut() {
        state.sync_or_rewrite().map_err(|error| Error::machine(state.named(error.into())))?;
        *journal = Journal::new(state, options.upgrades.clone(), options.limits.journal());
    }
    machine.load().map_err(Error::machine)
}
