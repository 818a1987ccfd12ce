//! The settings of a replica.

use super::sandbox::Sandbox;
use super::seed::Seed;
use crate::quorum::ProcessSet;
use crate::runtime::codec::Encoding;
use crate::runtime::env;
use crate::runtime::env::simulated::Process;
use crate::runtime::host::Members;
use crate::runtime::host::Succession;
use crate::runtime::node::Config;
use crate::runtime::node::config::no_address;
use crate::runtime::replica::COMMAND_LIMIT;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::limits::Limits;
use crate::runtime::replica::log::engine::Engine;
use crate::runtime::replica::machine::application::{Application, Declared};
use crate::runtime::replica::machine::events;
use crate::runtime::replica::members::FIXED_MEMBERS;
use crate::runtime::replica::members::healing::Declaration;
use crate::runtime::replica::shared::Settings;
use crate::runtime::replica::values::upgrade::{Upgrade, Upgrades};
use crate::runtime::replica::versions::program::Program;
use crate::service::idempotency::Retention;
use std::path::PathBuf;
use std::time::Duration;

/// A voter that runs can be silent for a few seconds, as during a reconnection.
const MIN_SILENCE: Duration = Duration::from_secs(10);

/// The settings of a [`Replica`](super::Replica).
#[derive(Clone, Debug)]
#[must_use]
pub struct Options {
    pub(crate) directory: PathBuf,
    pub(crate) config: Config,
    pub(crate) engine: Engine,
    pub(crate) founders: usize,
    pub(crate) timeout: Duration,
    pub(crate) limits: Limits,
    pub(crate) upgrades: Upgrades,
    pub(crate) compares_states: bool,
    pub(super) key_retention: Duration,
    /// The default depends on the machine, which is known only once the replica runs on it.
    pub(super) key_bytes: Option<u64>,
    pub(super) event_bytes: u64,
    pub(crate) seed: Option<Seed>,
    /// The members through which the replica joins, if the cluster assigns its ID.
    pub(crate) contacts: Option<Vec<String>>,
    pub(crate) replaces_lost: bool,
    /// Whether a position among the addresses is an ID only until the founding. Later they may list any members.
    pub(crate) lists_any_members: bool,
    pub(super) healing: Option<Declaration>,
    /// Whether the cluster has just assigned the ID.
    pub(crate) discards_unused: bool,
    /// Set if that is the ID of a removed replica.
    pub(super) succession: Option<Succession>,
    pub(crate) sandbox: Option<Sandbox>,
}

impl Options {
    /// Creates the settings of replica `id`, which keeps its data in `directory` and listens on `addresses[id]`.
    ///
    /// `addresses` lists the `host:port` of each replica, in ID order.
    pub fn new(
        directory: impl Into<PathBuf>,
        id: usize,
        addresses: impl IntoIterator<Item = impl Into<String>>,
    ) -> Self {
        Self::from_config(directory, Config::new(id, addresses))
    }

    /// Creates the settings of a process that an orchestrator runs at `address`. They suit its first start, a restart
    /// and a start with an empty disk, so they never have to change. Raft only.
    ///
    /// A process whose address is among the `founders` is one of them, and any other [joins](Self::join_through)
    /// through them. Each is [replaced](Self::replace_if_wiped) if it loses its directory. One founder is enough, and
    /// the list may later name the current members instead, in any order.
    pub fn deployed(
        directory: impl Into<PathBuf>,
        address: &str,
        founders: impl IntoIterator<Item = impl Into<String>>,
    ) -> Self {
        let founders: Vec<String> = founders.into_iter().map(Into::into).collect();
        let options = match founders.iter().position(|founder| founder == address) {
            Some(id) => Self::new(directory, id, founders),
            None => Self::new(directory, 0, [address]).join_through(founders),
        };
        Options { lists_any_members: true, ..options.replace_if_wiped() }
    }

    /// Creates the settings from a node configuration, which also provides the cluster name, the TLS certificates and
    /// the timer scale. Its `data` is ignored, and it must not enable recording.
    pub fn from_config(directory: impl Into<PathBuf>, config: Config) -> Self {
        Options {
            directory: directory.into(),
            founders: config.addresses.len(),
            config,
            engine: Engine::Raft,
            timeout: Duration::from_secs(10),
            limits: Limits::default(),
            upgrades: Upgrades::default(),
            compares_states: true,
            key_retention: Retention::DEFAULT_TIME,
            key_bytes: None,
            event_bytes: events::DEFAULT_BYTES,
            seed: None,
            contacts: None,
            replaces_lost: false,
            lists_any_members: false,
            healing: None,
            discards_unused: false,
            succession: None,
            sandbox: None,
        }
    }

    /// Sets the file with the secret that all replicas share; see [`Config::secret_file`].
    pub fn secret_file(self, file: impl Into<PathBuf>) -> Self {
        Options { config: self.config.secret_file(file), ..self }
    }

    /// Allows unauthenticated peers on other machines; see [`Config::insecure`].
    pub fn insecure(self) -> Self {
        Options { config: self.config.insecure(), ..self }
    }

    /// Sets the consensus algorithm. The default is Raft.
    ///
    /// With Multi-Paxos the members are fixed, so a lost replica needs a [restore](Self::restore) of the cluster. A
    /// replica that is far behind can also win an election, and the cluster then waits for it. Prefer Raft for large
    /// states.
    pub fn engine(self, engine: Engine) -> Self {
        Options { engine, ..self }
    }

    /// Sets the encoding of commands and snapshots; see [`Config::encoding`].
    pub fn encoding(mut self, encoding: Encoding) -> Self {
        self.config.encoding = Some(encoding);
        self
    }

    /// Makes a new replica join a running cluster, which was first started with `founders` replicas.
    ///
    /// The addresses must name all current members and this replica; other entries do not matter. A member
    /// must [add](super::Replica::add_voter) the replica, before or after it is opened. Once the replica has taken
    /// part in the cluster, this setting is ignored. Until then, it can be added or corrected.
    ///
    /// Use it for a learner, or if a certificate must name one ID. With three founders at `a`, `b` and `c`, open the
    /// fourth replica with `Options::new(directory, 3, [a, b, c, d]).join(3)`, and call `add_voter(3, d)` on any
    /// member. Otherwise [`join_through`](Self::join_through) is simpler.
    pub fn join(self, founders: usize) -> Self {
        Options { founders, ..self }
    }

    /// Makes a new replica join as a voter through any of these running members. The cluster assigns its ID, so the
    /// options need only its own address: `Options::new(directory, 0, [address]).join_through([member])`. Raft only.
    ///
    /// The first `open` needs a live majority, and fails with [`Error::Unavailable`] after the
    /// [timeout](Self::timeout). It fails with [`Error::Invalid`], before the members change, if the cluster runs
    /// another application or a version that this program lacks. Later starts take the ID from the directory. With
    /// your own CA, the certificates of this replica and of the members must be valid for every ID.
    pub fn join_through(self, members: impl IntoIterator<Item = impl Into<String>>) -> Self {
        Options { contacts: Some(members.into_iter().map(Into::into).collect()), ..self }
    }

    /// Lets a replica with an empty directory replace the member that has its address, under a new ID and in the same
    /// role. That needs a live majority without it, as [`join_through`](Self::join_through) does. Raft only.
    ///
    /// A founder that finds no running cluster starts as a founder, and keeps its ID if the founding is not complete.
    /// If it learns later that the cluster was founded with its lost directory, it stops, and is replaced at its next
    /// start. A directory that has data is never discarded.
    ///
    /// The founding therefore recovers from a lost directory too, unless half of the founders or more lose theirs just
    /// as all have connected. If all founders lose their directories, they wait for
    /// [`init`](crate::runtime::init).
    ///
    /// A replacement has another ID than its position among the addresses. Find it with
    /// [`members`](super::Replica::members). Once all 64 IDs were used, the cluster assigns the one that was removed
    /// longest ago.
    pub fn replace_if_wiped(self) -> Self {
        Options { replaces_lost: true, ..self }
    }

    /// Declares the number of voters, for machines that are replaced at new addresses. A replica that joins then takes
    /// the place of a voter that has been unreachable for `time`, which must be at least 10 s. Raft only.
    ///
    /// The rule is that the leader removes a voter from which it has not heard for that time, if at least `voters`
    /// others have a vote. So a voter that is merely down keeps its place until a replacement has caught up. A removed
    /// replica that returns stops with [`Error::Removed`].
    ///
    /// Give it to all replicas, because the options of the leader count. A new leader starts the time again.
    #[doc(alias("autopilot", "dead server cleanup"))]
    pub fn replace_unreachable(self, voters: usize, time: Duration) -> Self {
        Options { healing: Some(Declaration { voters, silence: time }), ..self }
    }

    /// Sets how long a call waits while the replica makes no progress. The default is 10 s.
    pub fn timeout(self, timeout: Duration) -> Self {
        Options { timeout, ..self }
    }

    /// Sets how many bytes of commands are logged between compactions. The default is 16 MiB, and the minimum is 4 KiB.
    ///
    /// The log is also held in memory. A compaction retains the same number of bytes for lagging followers; a follower
    /// that is further behind needs a snapshot. Proposals in flight are limited to half of `bytes`, up to 8 MiB.
    /// Up to three quarters of `bytes` more, at most 12 MiB, stay in the log until the next snapshot of a small machine
    /// in memory. A restart interrupts a compaction, so frequent restarts can let the log grow to several times
    /// `bytes`.
    pub fn log_bytes(self, bytes: u64) -> Self {
        Options { limits: Limits::new(bytes), ..self }
    }

    /// Declares a version of the application's commands and snapshots, and the step to it from the one before. The
    /// highest is the program's version. Keep each upgrade as long as its old version may be in a log or a backup.
    pub fn upgrade(mut self, upgrade: Upgrade) -> Self {
        self.upgrades.add(upgrade);
        self
    }

    /// Sets whether this replica compares digests of its state with its peers, and stops with [`Error::Diverged`] if it
    /// differs. The default is `true`. Turn it off if the serialized state is meant to differ between replicas.
    ///
    /// The interval between comparisons is 100 times the duration of a digest, at least 3 s and at most 10 minutes.
    ///
    /// A machine in memory also records digests for its journal, which detect a
    /// [changed `apply`](Upgrade#a-changed-apply) at the next start. `false` turns that off too.
    ///
    /// Calls wait during a digest. Until the next comparison, a replica that differs can give wrong answers.
    ///
    /// # What counts as a difference
    ///
    /// | difference | result |
    /// | --- | --- |
    /// | in any value, or in the machine's own `state_digest` | The replica stops. |
    /// | only in the order of a sequence or a map | Nothing happens. |
    /// | in a state whose decoded copy differs too, such as a hash set that is saved as one string | It is reported. |
    ///
    /// A report is a line in the log, and an entry in [`Status::state_differs`](super::Status::state_differs). During
    /// the trial of an [`Upgrade`], a difference stops no replica, and is reported only if snapshots are not converted.
    ///
    /// Serde does not say whether an order matters. To stop a replica whose queue has another order, hash the queue in
    /// [`state_digest`](super::MemoryStateMachine::state_digest). `check_machine` and the simulation find such a fault
    /// without that.
    ///
    /// # Which replica stops
    ///
    /// A replica stops if it differs from a majority. Without such a majority, the largest group of voters counts, and
    /// in a tie the group with the lowest ID. That needs the digests of all voters; otherwise the difference is only
    /// reported.
    ///
    /// At its next start the replica keeps its journal as `replica.diverged`, and fetches a peer's state. If its own
    /// state is the right one, open it with `compare_states(false)` instead, back it up, and restore that backup.
    pub fn compare_states(self, compares_states: bool) -> Self {
        Options { compares_states, ..self }
    }

    /// Sets how long the cluster remembers a [key](super::Replica::propose_with_key) that is first proposed at this
    /// replica. The default is a day, and the minimum is a second.
    ///
    /// A key ages on monotonic clocks, so no change of the date or the leader, and no restart, shortens that time. It
    /// stays longer by a margin of 1/64 of that time, or at least a second. Time in which the cluster is down or has no
    /// leader may not count.
    ///
    /// The options of the replica that proposes a command count, so all replicas keep the same keys even if their
    /// options differ.
    pub fn key_retention(self, time: Duration) -> Self {
        Options { key_retention: time, ..self }
    }

    /// Sets the bytes of keys and outputs from which this replica refuses new keys, with [`Error::TooManyKeys`]. No key
    /// is forgotten early. The default is a sixteenth of the memory, up to 1 GiB. The memory is the least of the
    /// machine's and, on Linux, the limits of the process's cgroups, `ulimit -d` and `ulimit -v`.
    ///
    /// A key counts with its length, that of its output in CBOR, and 50 bytes. Calls that are already in flight may
    /// exceed the limit. [`Status::key_bytes`](super::Status::key_bytes) shows the usage.
    ///
    /// The limit of the replica that proposes a command counts, and every replica keeps the key. If the replicas differ
    /// in memory, set a limit on all of them that fits the smallest.
    pub fn key_bytes(self, bytes: u64) -> Self {
        Options { key_bytes: Some(bytes), ..self }
    }

    /// Sets the bytes of recent events that this replica keeps for [watches](super::Replicated::watch). The default is
    /// 16 MiB. They are in memory, and in each snapshot and backup.
    ///
    /// An event counts with its length in CBOR and 4 bytes, and each command that has events with 64 more. The events
    /// of the last such command are always kept.
    pub fn event_bytes(self, bytes: u64) -> Self {
        Options { event_bytes: bytes, ..self }
    }

    /// Founds a new cluster with the state in a [backup](super::Replica::backup). Every founder must restore the same
    /// file into a new directory; a machine on disk must be empty. The replicas of the old cluster must be stopped.
    /// Like any founding, it needs [`init`](crate::runtime::init) on one directory, unless all addresses are loopback.
    ///
    /// The cluster has a new identity, members and sessions, and its [indices](super::Context::index) continue from the
    /// date. Later starts ignore this setting, even if the file has changed, but fail if the directory was never
    /// restored.
    pub fn restore(self, backup: impl Into<PathBuf>) -> Self {
        Options { seed: Some(Seed::Backup { file: backup.into(), resets_time: false }), ..self }
    }

    /// Like [`restore`](Self::restore), and sets the [replicated time](super::Context::time) back to the present. Use
    /// it on every founder, after a wrong date has carried that time into the future.
    ///
    /// Dates that the machine has stored stay as they are. Timers, keys and locks do not depend on the date.
    pub fn restore_resetting_time(self, backup: impl Into<PathBuf>) -> Self {
        Options { seed: Some(Seed::Backup { file: backup.into(), resets_time: true }), ..self }
    }

    /// Founds a new cluster of one replica from the directory of a stopped `survivor`, after the majority of a cluster
    /// is permanently lost. That directory is only read. A machine on disk must be the survivor's. Unless the
    /// address is loopback, the new directory needs [`init`](crate::runtime::init).
    ///
    /// **Commands that were acknowledged without the survivor are lost**, and commands in its log that were never
    /// acknowledged are applied. [`Replica::recovery`](super::Replica::recovery) reports where that log ends. To grow
    /// again, add voters, or restore a backup of the recovered replica on several. Later starts ignore this setting.
    pub fn recover_with_data_loss(self, survivor: impl Into<PathBuf>) -> Self {
        Options { seed: Some(Seed::Survivor(survivor.into())), ..self }
    }

    pub(crate) fn settings(&self, declared: Declared, members: &Members, program: &Program) -> Settings {
        let key_bytes = self.key_bytes.unwrap_or_else(|| Retention::default_bytes(env::memory_limit()));
        Settings {
            cluster: self.config.cluster.clone(),
            transport: self.config.transport.clone(),
            engine: self.engine,
            timeout: self.timeout,
            limits: self.limits,
            upgrades: self.upgrades.clone(),
            compares_states: self.compares_states,
            retention: Retention::new(self.key_retention, key_bytes),
            declared,
            healing: self.healing,
            directory: members.directory().into(),
            formats: program.formats.clone(),
            participant: program.participant(members),
            process: Process::current(),
        }
    }

    /// Returns the name under which the directory and the peers know a replica of this kind.
    pub(super) fn algorithm<A: Application>(&self) -> String {
        let engine = match self.engine {
            Engine::Raft => "raft",
            Engine::MultiPaxos => "multi_paxos",
        };
        format!("{engine} replica {}", if A::IS_ON_DISK { "on disk" } else { "in memory" })
    }

    pub(crate) fn address(&self) -> &str {
        &self.config.addresses[self.config.id]
    }

    /// Returns whether the replica's ID may differ from the configured one.
    pub(crate) fn may_be_assigned(&self) -> bool {
        self.contacts.is_some() || self.replaces_lost
    }

    /// Returns the addresses at which the replica looks for its cluster.
    pub(crate) fn contacts(&self) -> impl Iterator<Item = &String> {
        let all = self.contacts.as_ref().unwrap_or(&self.config.addresses);
        all.iter().filter(|address| !address.is_empty() && *address != self.address())
    }

    pub(crate) fn check(&self) -> Result<(), Error> {
        let Config { id, addresses, transport, .. } = &self.config;
        let (count, founders, message) = (addresses.len(), self.founders, COMMAND_LIMIT * 4);
        let reason = if addresses.get(*id).is_none_or(String::is_empty) {
            format!("replica {id} has no address among the {count} addresses; IDs start at 0")
        } else if let Some(reason) = addresses.iter().filter(|it| !it.is_empty()).find_map(|it| no_address(it)) {
            reason
        } else if let Some((_, twice)) =
            addresses.iter().enumerate().find(|(id, it)| !it.is_empty() && addresses[..*id].contains(it))
        {
            format!("two replicas have the address {twice}; give each its own")
        } else if count > ProcessSet::LIMIT {
            format!("the number of addresses ({count}) must be at most {}", ProcessSet::LIMIT)
        } else if !(1..=count).contains(&founders) {
            format!("the number of founders ({founders}) must be between 1 and the number of addresses ({count})")
        } else if (founders < count || self.may_be_assigned() || self.healing.is_some())
            && self.engine == Engine::MultiPaxos
        {
            FIXED_MEMBERS.to_string()
        } else if let Some(reason) = self.contacts().find_map(|it| no_address(it)) {
            reason
        } else if self.contacts.is_some() && self.contacts().next().is_none() {
            "a replica that joins needs the address of another member".to_string()
        } else if let Some(Declaration { voters, .. }) =
            self.healing.filter(|it| !(1..ProcessSet::LIMIT).contains(&it.voters))
        {
            format!("the declared number of voters ({voters}) must be between 1 and {}", ProcessSet::LIMIT - 1)
        } else if let Some(Declaration { silence, .. }) = self.healing.filter(|it| it.silence < MIN_SILENCE) {
            format!("the time after which a voter is replaced ({silence:?}) must be at least {MIN_SILENCE:?}")
        } else if self.seed.is_some() && (founders < count || self.contacts.is_some()) {
            "a replica that joins gets its state from the cluster; do not restore or recover it".to_string()
        } else if matches!(self.seed, Some(Seed::Survivor(_))) && count > 1 {
            format!("a recovered cluster begins with one replica, but there are {count} addresses")
        } else if self.limits.log < 4096 {
            format!("log_bytes ({}) must be at least 4096", self.limits.log)
        } else if self.key_retention < Duration::from_secs(1) {
            format!("key_retention ({:?}) must be at least a second", self.key_retention)
        } else if self.key_bytes == Some(0) {
            "key_bytes must be at least 1".to_string()
        } else if transport.message_limit() < message {
            format!("transport.frame_limit ({}) must allow messages of {message} bytes", transport.frame_limit)
        } else {
            return Ok(());
        };
        Err(Error::Invalid(reason))
    }
}
