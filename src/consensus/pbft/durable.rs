//! A process that saves its promises, and the start of a process from what it has saved.

use super::{Keys, Machine, Pbft, Process, State, Storage, Timer};
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;

/// A [`Pbft`] process that may restart. [`Pbft::durable`] creates it.
#[derive(Clone, Debug)]
pub struct DurablePbft<M, K>(pub(super) Pbft<M, K>);

type StorageOf<M, K> = <DurablePbft<M, K> as Actor>::Storage;

impl<M: Machine, K: Keys> Actor for DurablePbft<M, K> {
    type Msg = <Pbft<M, K> as Actor>::Msg;
    type State = State<M, K::Signature>;
    type Storage = Storage<M::Command, M::Output, M::Part, K::Signature>;
    type Timer = Timer;
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Self::Storage>, out: &mut Out<Self>) -> Self::State {
        let mut commands = Out::new();
        let state = self.0.start(id, storage.as_ref(), &mut commands);
        Self::finish_step(storage.as_ref(), &state, commands, out);
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let (saved, mut commands) = (state.storage(), Out::new());
        self.0.on_msg(id, state, from, event, &mut commands);
        Self::finish_step(Some(&saved), state, commands, out);
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Self::State>, timer: &Timer, out: &mut Out<Self>) {
        let (saved, mut commands) = (state.storage(), Out::new());
        self.0.on_timeout(id, state, timer, &mut commands);
        Self::finish_step(Some(&saved), state, commands, out);
    }

    fn name(&self) -> String {
        self.0.name()
    }
}

impl<M: Machine, K: Keys> DurablePbft<M, K> {
    fn finish_step(
        saved: Option<&StorageOf<M, K>>,
        state: &State<M, K::Signature>,
        commands: Out<Pbft<M, K>>,
        out: &mut Out<Self>,
    ) {
        let storage = state.storage();
        if saved != Some(&storage) {
            out.save(storage);
        }
        for command in commands {
            match command {
                Command::Send(to, event) => out.send(to, event),
                Command::SetTimer(timer, range) => out.set_timer(timer, range),
                Command::CancelTimer(timer) => out.cancel_timer(timer),
                Command::ChooseRandom(..) | Command::Save(()) => {}
            }
        }
    }
}

impl<M: Machine, K: Keys> Pbft<M, K> {
    pub(super) fn start(&self, id: Id, saved: Option<&StorageOf<M, K>>, out: &mut Out<Self>) -> State<M, K::Signature> {
        let digest = self.keys.digest(&());
        assert!(
            self.keys.verify(id, &digest, &self.keys.sign(&digest)),
            "process {} has the secret key of another process",
            usize::from(id)
        );
        let mut state = State::new(self.initial.clone(), saved.cloned().unwrap_or_else(Storage::unknown));
        if self.is_replica(id) {
            // The outputs are dropped: a restarted client must not take a repeated reply for the latest.
            let mut replay = Process { config: self, id, state: &mut state, out: &mut Out::new() };
            replay.find_missing_parts();
            replay.restore();
            while replay.execute_next() {}

            let mut process = Process { config: self, id, state: &mut state, out };
            process.set_timer(Timer::Status);
            if !process.state.is_active() {
                process.start_view_change(process.state.view);
            }
        }
        state
    }
}
