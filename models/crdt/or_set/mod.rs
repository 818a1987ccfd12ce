//! The systems of [`synod::crdt::or_set`].

mod large;

use crate::replicas::is_saved;
use crate::semantics::{self, EXPECTED, History, Issued, Plain, Semantics, converging};
use crate::{Edits, runs};
use std::time::Duration;
use synod::crdt::or_set::{Edit, OrSet};
use synod::crdt::state_based::StateBased;
use synod::crdt::{MergeableMap, Request, Versioned};
use synod::event::Module;
use synod::system::{Faults, Network, Script, System};
use synod_models_common::pictures::each;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use synod_testkit::live::{any_network, over_fair_links};
use synod_testkit::{Algorithm, soak};
use tla_eval::Value;

/// Returns the registry entry for the observed-remove set.
pub fn algorithm() -> Algorithm {
    Algorithm::new("or_set")
        .family("crdt")
        .summary("set CRDT without tombstones: an addition wins over a concurrent removal")
        .cases(Systems::all())
        .conformance("OrSet.tla", suite)
        .known_as("observed-remove set (OR-Set)", &["add-wins-set", "orset"])
        .view(|p| {
            let additions = |entry| each(entry, &|it| format!("{} #{}", it.get("author"), it.get("number"))).join(", ");
            let entries = crate::pictures::copy(p).get("value").item(0).item(0).items();
            let cells = entries.into_iter().map(|entry| (format!("{} by {}", entry.key(), additions(entry)), 3));
            crate::pictures::replica(p).log("set", cells.collect(), &[])
        })
}

systems! {
    /// two processes add and remove the same elements; between two, FIFO links give causal order
    operation_based: verified(1_426, broadcasting(&["aAb", "aBA"]));
    /// two processes add the same element, and one removes it; states are lost and duplicated, and one restarts
    state_based: verified(524, merging(&["aA", "a"]).network(any_network()).crash_recovery(1));
    /// both replicas start from a set that an edit has built; one removes its element, and the other adds another
    initial_content: verified(20, with_initial_content());
    /// liveness: the author of an edit may crash, and the other two replicas converge
    crash_liveness: verified(
        138, converging(over_fair_links(merging(&["a", "", ""]))).crash_stop(Faults::at_most(1).among([0])),
    );
    /// without causal order: expects that an addition arrives after its removal, and survives
    reordering_revives_element: violated(43, EXPECTED, 5, broadcasting(&["a", "A", ""]));
    /// three replicas add and remove two elements at random and exchange states, with all faults
    soak: soak(soaked());
    /// a set on a log outgrows one part of a snapshot, which a replica fetches after a loss
    snapshot_in_parts: verified(8, large::snapshot_transfer());
    /// the elements are so large that updates fill a message, and elements a part of a snapshot; a message is lost
    large_elements: verified(17, large::large_elements());
    /// the update of a large element is lost, and is then offered in response to a probe
    large_update_offered: verified(10, large::offered_update());
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let check = |words: &[&str]| {
        Conformance::new("OrSet", "MCOrSet", merging(words).network(any_network()), |view| {
            semantics::state(view, replica)
        })
        .one_after_another(&["msgs"])
    };
    Suite::in_full_view(
        check(&["aA", "a"]).taking(216).besides("sending a state that is in flight"),
        check(&["aA", "ba", "Ba"]).constant("N", number(3)).constant("Elements", set([1, 2].map(number))),
    )
}

fn replica(copy: &Versioned<Set>, n: usize) -> Value {
    let mut tags = Vec::new();
    for (element, additions) in copy.value.entries().iter() {
        tags.extend(
            additions.iter().map(|(dot, ())| tuple([number(bit(element)), process(dot.author), number(dot.number)])),
        );
    }
    record([("version", semantics::version(&copy.version, n)), ("tags", set(tags))])
}

type Set = OrSet<char>;

const ADD_WINS: Semantics<Set> = Semantics {
    expected: unobserved_additions,
    actual: |set| set.iter().map(bit).sum(),
    changed: |set, (element, is_present)| if *is_present { set | bit(element) } else { set & !bit(element) },
};

fn unobserved_additions(edits: &[Issued<Edit<char>>]) -> Plain {
    edits.iter().fold(0, |set, (dot, edit, _)| match edit {
        Edit::Add(element)
            if !edits.iter().any(|(_, other, seen)| *other == Edit::Remove(*element) && dot.is_in(seen)) =>
        {
            set | bit(element)
        }
        _ => set,
    })
}

fn bit(element: &char) -> Plain {
    1 << (*element as u8 - b'a')
}

/// An uppercase letter removes the lowercase one.
fn edit(letter: char) -> Edit<char> {
    if letter.is_lowercase() { Edit::Add(letter) } else { Edit::Remove(letter.to_ascii_lowercase()) }
}

fn edits(words: &[&str]) -> Edits<Edit<char>> {
    words.iter().map(|word| word.chars().map(|letter| vec![edit(letter)]).collect()).collect()
}

fn broadcasting(words: &[&str]) -> System<impl Module + use<>, History<Edit<char>>> {
    semantics::system(runs::unordered(words.len(), Set::default()), |state| &state.layer.copy, ADD_WINS, edits(words))
        .network(Network::fifo())
}

fn merging(words: &[&str]) -> System<StateBased<Set>, History<Edit<char>>> {
    semantics::merging(ADD_WINS, edits(words))
}

fn with_initial_content() -> System<StateBased<Set>> {
    let mut built = Versioned::new(Set::default());
    built.edit(0.into(), edit('a')).expect("any element can be added");
    let script = |letter| Script::at_any_time([Request::Edit { number: 1, edit: edit(letter) }]);
    let has_removal = |copy: &Versioned<Set>| copy.version.get(1.into()) > 0;
    System::new(vec![StateBased::new(2, built.value, Duration::from_millis(10)); 2])
        .network(any_network())
        .durable(is_saved)
        .script(0, script('b'))
        .script(1, script('A'))
        .always("an initial element is present until its removal")
        .processes(move |all| all.states().all(|(_, copy)| copy.value.iter().any(|it| *it == 'a') != has_removal(copy)))
        .sometimes("both replicas have both edits")
        .processes(|all| all.states().all(|(_, copy)| copy.value.iter().eq(&['b'])))
}

fn soaked() -> System<StateBased<Set>, History<Edit<char>>> {
    let system = converging(semantics::merging(ADD_WINS, vec![vec![['a', 'b', 'A', 'B'].map(edit).to_vec(); 8]; 3]));
    soak::patching(soak::restarting(system)).crash_stop(1)
}
