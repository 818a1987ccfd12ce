//! The environment of a chunk server: a disk that survives crashes, and can be slow, full or damaged.

use super::hosts::{Wire, after};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::{BTreeMap, VecDeque};
use synod::event::{Emit, Event};
use synod::replication::gfs::chunk_server::{self, Request, Task};
use synod::replication::gfs::{ChunkServer, Failure, Handle, Mutation, Ticket, Version, median_time};
use synod::stack::inner::handle;
use synod::stateright::actor::{Actor, Command, Id, Out};

/// A byte of a chunk: a zero, or the byte with this index in the data of a client's operation.
pub type Cell = Option<(Id, Ticket, u32)>;

/// The file of a replica.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Replica {
    /// Its version.
    pub version: Version,
    /// Its content.
    pub cells: Vec<Cell>,
}

/// The storage of a chunk server and its application.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Disk {
    /// What the chunk server has saved.
    pub epoch: u64,
    /// The replicas.
    pub replicas: BTreeMap<Handle, Replica>,
}

/// A chunk server and its application.
#[derive(Clone)]
pub struct ServerHost {
    /// The chunk server.
    pub server: ChunkServer,
    /// Whether each task takes a step of its own, so that a crash can lose it.
    pub is_slow: bool,
}

/// A request to a [`ServerHost`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum ServerInput {
    /// The heartbeat timer expires.
    Heartbeat,
    /// The clock shows that this many terms have passed.
    Clock(u32),
    /// Its own clock and those of three masters show that these numbers of terms have passed.
    Clocks(u32, [u32; 3]),
    /// The replica of this chunk is found to be damaged.
    Damage(Handle),
    /// The next write fails.
    Fail(Failure),
    /// The disk has no room for data from now on, so writes and copies fail.
    Fill,
    /// It has no room at all, so a replica cannot even be created or get a new version.
    Exhaust,
    /// The disk has room again.
    Free,
    /// The server restarts at once, so that no message is lost.
    Restart,
}

/// The state of a [`ServerHost`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ServerState {
    /// The state of the chunk server.
    pub server: chunk_server::State,
    /// For each chunk, the version that this incarnation has set, and the number of writes under it.
    pub writes: BTreeMap<Handle, (Version, u64)>,
    disk: Disk,
    pub(super) tasks: VecDeque<Task>,
    /// Whether the first task is a copy that waits for its source.
    is_fetching: bool,
    pub(super) failure: Option<Failure>,
    pub(super) is_full: bool,
    is_exhausted: bool,
}

impl ServerHost {
    fn deliver(
        &self,
        me: Id,
        state: &mut ServerState,
        from: Id,
        event: <ChunkServer as Actor>::Msg,
        out: &mut Out<Self>,
    ) {
        let commands = handle(&mut state.server, |state, out| self.server.on_msg(me, state, from, event, out));
        self.pass_on(me, state, commands, out);
    }

    fn request(&self, me: Id, state: &mut ServerState, request: Request, out: &mut Out<Self>) {
        self.deliver(me, state, me, Event::Request(request), out);
    }

    fn pass_on(&self, me: Id, state: &mut ServerState, commands: Out<ChunkServer>, out: &mut Out<Self>) {
        for command in commands {
            match command {
                Command::Send(to, Event::Wire(message)) => out.wire(to, Wire::Control(message)),
                Command::Send(to, Event::Indication(task)) => {
                    assert_eq!(to, me, "a server must give tasks only to its own disk");
                    state.tasks.push_back(task);
                }
                Command::Save(epoch) => {
                    state.disk.epoch = epoch;
                    out.save(state.disk.clone());
                }
                Command::SetTimer(timer, duration) => out.set_timer(timer, duration),
                _ => {}
            }
        }
    }

    /// Executes the tasks, or lets a slow disk execute the next one in a later step.
    fn work(&self, me: Id, state: &mut ServerState, out: &mut Out<Self>) {
        while !state.tasks.is_empty() && !state.is_fetching {
            if self.is_slow {
                return out.choose_random("disk", vec![()]);
            }
            self.execute(me, state, out);
        }
    }

    fn execute(&self, me: Id, state: &mut ServerState, out: &mut Out<Self>) {
        let replicas = &mut state.disk.replicas;
        let length = match state.tasks[0] {
            Task::Advance { .. } if state.is_exhausted => Err(Failure::Full),
            Task::Advance { handle, version, create } => {
                if create {
                    replicas.insert(handle, Replica::default());
                }
                state.writes.insert(handle, (version, 0));
                replicas.get_mut(&handle).ok_or(Failure::Refused).map(|replica| {
                    replica.version = version;
                    replica.cells.len()
                })
            }
            Task::Write(mutation) => {
                state.writes.entry(mutation.handle).and_modify(|(_, writes)| *writes += 1);
                let failure = state.failure.take().or(state.is_full.then_some(Failure::Full));
                let replica = failure.map_or(replicas.get_mut(&mutation.handle).ok_or(Failure::Refused), Err);
                replica.map(|replica| write(&mut replica.cells, mutation))
            }
            Task::Copy(handle, version, ref sources) => {
                state.is_fetching = true;
                state.writes.remove(&handle);
                out.wire(sources[0], Wire::Fetch(None, handle, version));
                // A slow disk also finds the stale replica damaged while the copy replaces it.
                if self.is_slow {
                    self.request(me, state, Request::Damaged(handle), out);
                }
                return;
            }
            ref task => {
                state.writes.remove(&task.handle());
                replicas.remove(&task.handle());
                Ok(0)
            }
        };
        self.finish(me, state, length, out);
    }

    fn finish(&self, me: Id, state: &mut ServerState, length: Result<usize, Failure>, out: &mut Out<Self>) {
        let task = state.tasks.pop_front().expect("a task is running");
        state.is_fetching = false;
        out.save(state.disk.clone());
        self.request(me, state, Request::Done(task, length.map(|length| length as u32)), out);
    }
}

fn write(cells: &mut Vec<Cell>, Mutation { data, extent, .. }: Mutation) -> usize {
    cells.resize(cells.len().max((extent.offset + extent.bytes) as usize), None);
    for byte in 0..extent.bytes {
        cells[(extent.offset + byte) as usize] = (!extent.is_padding).then_some((data.client, data.ticket, byte));
    }
    cells.len()
}

impl Actor for ServerHost {
    type Msg = Event<ServerInput, (), Wire>;
    type State = ServerState;
    type Storage = Disk;
    type Timer = ();
    type Random = ();

    fn on_start(&self, me: Id, saved: &Option<Disk>, out: &mut Out<Self>) -> ServerState {
        let (mut commands, disk) = (Out::new(), saved.clone().unwrap_or_default());
        let server = self.server.on_start(me, &saved.as_ref().map(|disk| disk.epoch), &mut commands);
        let found = Request::Found(disk.replicas.iter().map(|(handle, replica)| (*handle, replica.version)).collect());
        let (writes, tasks, is_fetching, is_full, is_exhausted) = Default::default();
        let mut state = ServerState { server, writes, disk, tasks, is_fetching, failure: None, is_full, is_exhausted };
        self.pass_on(me, &mut state, commands, out);
        self.request(me, &mut state, Request::Clock(after(0)), out);
        let mut first = Out::new();
        self.request(me, &mut state, found, &mut first);
        // The very first heartbeat is in the master's prologue.
        *out = std::mem::take(out)
            .into_iter()
            .chain(first.into_iter().filter(|command| saved.is_some() || !matches!(command, Command::Send(..))))
            .collect();
        state
    }

    fn on_msg(&self, me: Id, state: &mut Cow<ServerState>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        if event == Event::Request(ServerInput::Heartbeat) {
            return self.on_timeout(me, state, &(), out);
        }
        let state = state.to_mut();
        match event {
            Event::Request(ServerInput::Clock(terms)) => self.request(me, state, Request::Clock(after(terms)), out),
            Event::Request(ServerInput::Clocks(own, masters)) => {
                let now = median_time(Some(after(own)), &masters.map(after)).expect("there are readings");
                self.request(me, state, Request::Clock(now), out);
            }
            Event::Request(ServerInput::Damage(handle)) => self.request(me, state, Request::Damaged(handle), out),
            Event::Request(ServerInput::Restart) => *state = self.on_start(me, &Some(state.disk.clone()), out),
            Event::Request(ServerInput::Fail(failure)) => state.failure = Some(failure),
            Event::Request(input @ (ServerInput::Fill | ServerInput::Exhaust | ServerInput::Free)) => {
                (state.is_full, state.is_exhausted) = (input != ServerInput::Free, input == ServerInput::Exhaust);
                self.request(me, state, Request::Full(state.is_full), out);
            }
            Event::Wire(Wire::Control(message)) => self.deliver(me, state, from, Event::Wire(message), out),
            Event::Wire(Wire::Fetch(attempt, handle, version)) => {
                let replica = state.disk.replicas.get(&handle).filter(|replica| replica.version >= version);
                out.wire(from, Wire::Content(attempt, handle, version, replica.cloned()));
            }
            Event::Wire(Wire::Content(_, handle, version, replica)) if state.is_fetching => {
                if matches!(state.tasks[0], Task::Copy(wanted, at, _) if (wanted, at) == (handle, version)) {
                    let replica = if state.is_full { Err(Failure::Full) } else { replica.ok_or(Failure::Refused) };
                    let length = replica.as_ref().map(|replica| replica.cells.len()).map_err(|failure| *failure);
                    state.disk.replicas.extend(replica.map(|replica| (handle, Replica { version, ..replica })));
                    self.finish(me, state, length, out);
                }
            }
            _ => {}
        }
        self.work(me, state, out);
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<ServerState>, (): &(), out: &mut Out<Self>) {
        let state = state.to_mut();
        // A copy times out with the next heartbeat.
        if state.is_fetching {
            self.finish(me, state, Err(Failure::Refused), out);
        }
        let commands = handle(&mut state.server, |state, out| self.server.on_timeout(me, state, &(), out));
        self.pass_on(me, state, commands, out);
        self.work(me, state, out);
    }

    fn on_random(&self, me: Id, state: &mut Cow<ServerState>, (): &(), out: &mut Out<Self>) {
        let state = state.to_mut();
        self.execute(me, state, out);
        self.work(me, state, out);
    }

    fn name(&self) -> String {
        self.server.name()
    }
}
