//! The invariants of replication in views, which chain replication shares, and those of the primary.

use crate::views::Host;
use stateright::actor::Id;
use std::collections::BTreeSet;
use synod::event::Data;
use synod::replication::primary_backup::{Phase, Primary, Replica, State};
use synod::replication::view::Request;
use synod::system::{Processes, System};
use synod_models_common::register::Value;
use synod_models_common::register::journal::Journal;

/// A live process, and the state of its replication layer.
pub type Member<'a, S> = (Id, &'a State<Journal, S>);

/// Returns the live processes.
pub fn members<'a, S, A: Host<Member = State<Journal, S>>>(processes: Processes<'a, A>) -> Vec<Member<'a, S>> {
    processes.states().map(|(id, state)| (id, A::member(state))).collect()
}

/// Returns the commands of a process that has joined its view.
pub fn served<S>(state: &State<Journal, S>) -> Option<&[Value]> {
    state.replica.as_ref().filter(|_| matches!(state.phase, Phase::Serving(_))).map(|replica| &replica.machine.0[..])
}

fn replicas<'a, S>(all: &[Member<'a, S>]) -> impl Iterator<Item = &'a Replica<Journal>> {
    all.iter().filter_map(|(_, state)| state.replica.as_ref())
}

fn roles_match_views<S>(all: &[Member<S>]) -> bool {
    all.iter().all(|(id, state)| match state.phase {
        Phase::Outside => state.replica.is_none(),
        Phase::Joining(..) => state.view.members[1..].contains(id),
        Phase::Serving(_) => state.view.members.contains(id) && state.replica.is_some(),
    })
}

fn commands_are_applied_once<S>(all: &[Member<S>]) -> bool {
    replicas(all).all(|replica| BTreeSet::from_iter(&replica.machine.0).len() == replica.machine.0.len())
}

fn replicas_follow_the_first<S>(all: &[Member<S>]) -> bool {
    all.iter().filter(|(id, state)| *id == state.view.members[0]).all(|(_, first)| {
        let mut others =
            all.iter().filter(|(_, other)| other.view == first.view).filter_map(|(_, other)| served(other));
        served(first).is_none_or(|commands| others.all(|theirs| commands.starts_with(theirs)))
    })
}

fn pending_outputs_are_kept<S>(all: &[Member<S>]) -> bool {
    let mut pending = all.iter().flat_map(|(id, state)| state.waiting.iter().map(move |call| (*id, call)));
    pending.all(|(client, (turn, request))| {
        let Request::Apply { command: Some(value), .. } = request else { return true };
        replicas(all).all(|replica| {
            replica.outputs.get(&(client, *turn)) == replica.machine.0.contains(value).then_some(&Some(*value))
        })
    })
}

/// No client of a system has more than two open calls.
fn old_outputs_are_discarded<S>(all: &[Member<S>]) -> bool {
    let outputs = |replica: &Replica<Journal>, id| replica.outputs.keys().filter(|(client, _)| *client == id).count();
    replicas(all).all(|replica| all.iter().all(|(client, _)| outputs(replica, *client) <= 2))
}

/// Adds the invariants that hold for every scheme.
pub fn in_views<S, A: Host<Member = State<Journal, S>>, H: Data>(system: System<A, H>) -> System<A, H> {
    system
        .durable(|state, saved| {
            let State { next, view, .. } = A::member(state);
            saved.and_then(A::saved) == Some(&(next.incarnation, view.clone()))
        })
        .always("the role of a process matches its view")
        .processes(|all| roles_match_views(&members(all)))
        .always("each command is applied at most once")
        .processes(|all| commands_are_applied_once(&members(all)))
        .always("each replica is a prefix of its view's first replica")
        .processes(|all| replicas_follow_the_first(&members(all)))
        .always("a replica keeps the outputs of pending commands")
        .processes(|all| pending_outputs_are_kept(&members(all)))
        .always("a replica discards the outputs of completed calls")
        .processes(|all| old_outputs_are_discarded(&members(all)))
}

/// Requires that the last view is completed. The links must be reliable.
pub fn settling<S, A: Host<Member = State<Journal, S>>, H: Data>(system: System<A, H>) -> System<A, H> {
    system.finally("one view, equal replicas and no pending call").processes(|all| {
        let all = members(all);
        let view = &all[0].1.view;
        all.iter().all(|(id, state)| {
            (state.view == *view && state.waiting.is_empty()) && served(state).is_some() == view.members.contains(id)
        }) && replicas(&all).min() == replicas(&all).max()
    })
}

type Serving<'a> = (Id, &'a State<Journal, Primary<Journal>>, &'a Primary<Journal>);

fn serving<'a>(all: &[Member<'a, Primary<Journal>>]) -> impl Iterator<Item = Serving<'a>> {
    all.iter().filter_map(|&(id, state)| match &state.phase {
        Phase::Serving(scheme) => Some((id, state, scheme)),
        _ => None,
    })
}

fn acknowledgments_are_true(all: &[Member<Primary<Journal>>]) -> bool {
    serving(all).all(|(id, state, primary)| {
        let backups = state.view.members[1..].iter().filter(|_| id == state.view.members[0]);
        let is_true = |(backup, theirs): &Member<Primary<Journal>>| match (primary.acknowledged.get(backup), theirs) {
            (None | Some(None), _) => true,
            // The backup has left the view, or has restarted.
            _ if theirs.view.number > state.view.number => true,
            (_, State { phase: Phase::Outside, next, .. }) => next.incarnation > 0,
            (Some(Some(count)), State { phase: Phase::Serving(scheme), view, .. }) => {
                *view == state.view
                    && (*count..=primary.commands).contains(&scheme.commands)
                    && (*count < primary.commands || theirs.replica == state.replica)
            }
            _ => false,
        };
        primary.acknowledged.keys().eq(BTreeSet::from_iter(backups)) && all.iter().all(is_true)
    })
}

fn responses_wait_only_for_backups(all: &[Member<Primary<Journal>>]) -> bool {
    serving(all).all(|(_, _, primary)| {
        let is_awaited = |commands: u64| primary.acknowledged.values().any(|count| *count < Some(commands));
        primary.held.iter().all(|(commands, ..)| *commands <= primary.commands && is_awaited(*commands))
    })
}

/// Adds all invariants of primary-backup replication.
pub fn safe<A: Host<Member = State<Journal, Primary<Journal>>>, H: Data>(system: System<A, H>) -> System<A, H> {
    in_views(system)
        .always("a backup has every update recorded as acknowledged")
        .processes(|all| acknowledgments_are_true(&members(all)))
        .always("a response waits only for backup acknowledgments")
        .processes(|all| responses_wait_only_for_backups(&members(all)))
}
