//! The arbitration server alone, under any sequence of commands.

use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeSet;
use synod::consensus::replicated_log::StateMachine;
use synod::event::{Emit, Event};
use synod::replication::primary_backup::arbitration::{Arbitration, Command};
use synod::replication::view::View;
use synod::system::{Observation, Script, System};
use synod_models_common::snapshot::assert_restores;

const PROCESSES: usize = 3;

fn first() -> View {
    View::new(0, [0])
}

pub(super) struct Server;

impl Actor for Server {
    /// An indication has the command, and the resulting view unless it was denied.
    type Msg = Event<Command, (Command, Option<View>), ()>;
    type State = Arbitration;
    type Storage = Arbitration;
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, saved: &Option<Arbitration>, _out: &mut Out<Self>) -> Arbitration {
        saved.clone().unwrap_or_else(|| Arbitration::new(PROCESSES, first()).expect("the member is a process"))
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Arbitration>, _from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let Event::Request(command) = event else { return };
        let earlier = Arbitration::clone(state);
        let view = state.to_mut().apply(&command).ok();
        assert_restores(&earlier, state);
        out.save(Arbitration::clone(state));
        out.indicate(id, (command, view));
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct History {
    views: Vec<View>,
    /// The members that have joined a view, and have been in every view since.
    holders: BTreeSet<Id>,
    has_wrong_response: bool,
}

impl History {
    fn observe(&mut self, seen: &Observation<Command, (Command, Option<View>)>) {
        let Observation::Indication { indication: (command, response), .. } = seen else { return };
        self.has_wrong_response |= self.expected(command) != response.as_ref();
    }

    fn expected(&mut self, command: &Command) -> Option<&View> {
        match command {
            Command::TestAndSet(next) if Some(next) != self.views.last() => {
                let are_known = next.members.iter().all(|member| usize::from(*member) < PROCESSES);
                if !are_known || next.number != self.views.len() as u64 || !self.holders.contains(&next.members[0]) {
                    return None;
                }
                self.holders.retain(|holder| next.members.contains(holder));
                self.views.push(next.clone());
            }
            Command::Joined(member, number) => {
                let since = &self.views[(*number as usize).min(self.views.len() - 1)..];
                self.holders.extend(since.iter().all(|view| view.members.contains(member)).then_some(member));
            }
            _ => {}
        }
        self.views.last()
    }
}

pub(super) fn system() -> System<Server, History> {
    let mut commands = vec![Command::Get];
    for number in 1..=4 {
        let views = [&[0][..], &[0, 1], &[1, 0], &[0, 1, 2], &[2, 1], &[0, PROCESSES]];
        commands.extend(views.map(|members| Command::TestAndSet(View::new(number, members.iter().copied()))));
        commands.extend([1, 2].map(|member| Command::Joined(member.into(), number)));
    }
    let history = History { views: vec![first()], holders: [0.into()].into(), has_wrong_response: false };
    System::new([Server])
        .script(0, Script::choosing(vec![commands; 5]))
        .observing(history, History::observe)
        .durable(|state, saved| saved.is_none_or(|saved| saved == state))
        .always("a valid next view is granted exactly if its first member has the state")
        .history(|history| !history.has_wrong_response)
        .sometimes("a new member is promoted")
        .history(|history| history.views.iter().any(|view| view.members[0] == 2.into()))
}
