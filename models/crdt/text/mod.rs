//! The systems of [`synod::crdt::text`].

mod protocol;
mod textbook;

use super::replicas::{OnLog, eventually_identical, identical, log_based, state_based};
use super::runs;
use super::runs::{briefly, causal, logged, lossy, restarting, splicing, typing, whole};
use super::spec::{LOSSLESS, held};
use super::{Copies, Edits, keeping_edits_together, list};
use synod::crdt::state_based::StateBased;
use synod::crdt::text::{Run, Text};
use synod::crdt::{Crdt, Dot, Mergeable, Splice, Versioned};
use synod::event::Module;
use synod::stateright::actor::Id;
use synod::system::System;
use synod_testkit::Algorithm;
use synod_testkit::conformance::Suite;
use synod_testkit::live::over_fair_links;
use textbook::Textbook;

/// Returns the registry entry for the text (sequence) CRDT.
pub fn algorithm() -> Algorithm {
    Algorithm::new("text")
        .family("crdt")
        .summary("text CRDT: each character has an immutable position in a dense order")
        .cases(Systems::all())
        .conformance("Text.tla", suite)
        .known_as("text (sequence) CRDT", &["text-crdt", "sequence-crdt"])
}

systems! {
    /// two processes make two edits each, anywhere in "BC"
    edits_at_any_position: verified(6_767, editing("BC", typing(3, &["ab", "x-"])));
    /// two processes insert at the same position, and then between the two new characters
    inserts_at_same_position: verified(896, editing("", typing(2, &["ab", "xy"])));
    /// one process deletes a character and inserts another, while the other process also deletes
    concurrent_deletes: verified(52, editing("", typing(1, &["a-b", "-"])));
    /// three processes: one deletes "x", and the others insert before or after it
    inserts_around_deletion: verified(2_301, editing("x", typing(2, &["-", "b", "a"])));
    /// two processes exchange full states, with loss and duplication
    full_state_exchange: verified(605, lossy(merging(Text::from("B"), typing(2, &["a-", "x"]))));
    /// two processes over a log with snapshots; one restarts
    log_based_recovers: verified(
        60_219, briefly(log_based(list(logged(Text::from("B")), "B", typing(2, &["a-", "x"])), letters)),
    );
    /// with the textbook's positions, one process types "ab" letter by letter, and the other "x" there: expects "axb"
    interleaving_anomaly: violated(35, "no interleaving", 4, interleaved());
    /// two processes type two letters each into "BC", and one may replace "B": each word stays together
    words_stay_together: verified(1_233, lossy(typing_words_in(Text::from("BC"))));
    /// as `words_stay_together`, with abbreviated positions
    words_stay_together_below_anchor: verified(1_233, lossy(typing_words_in(nested(34))));
    /// edits insert, replace and delete two characters at once, also within each other
    range_edits: verified(463, keeping_edits_together(editing("BCD", splicing())));
    /// the edits of `range_edits`, by two processes that exchange full states
    state_based_range_edits: verified(1_328, keeping_edits_together(lossy(merging(Text::from("BCD"), splicing()))));
    /// two processes edit a text whose next position is the first to be abbreviated
    long_position_ids: verified(653, broadcasting(nested(31), typing(3, &["ab", "x"])));
    /// two processes edit a text with abbreviated positions, and one deletes the other's anchor
    position_anchor_deleted: verified(514, broadcasting(nested(34), typing(3, &["ab", "-"])));
    /// abbreviated positions; full states travel over lossy links, and a process restarts: the replicas converge
    state_based_restarts: verified(
        5_520, eventually_identical(restarting(merging(nested(34), retyping())), |copy| copy),
    );
    /// as `state_based_restarts`, but no process crashes
    liveness: verified(829, eventually_identical(over_fair_links(merging(nested(34), retyping())), |copy| copy));
    /// three replicas on a compacted log make random edits, with all faults
    soak: soak(soaked_log());
    /// three state-based replicas, of which two edit concurrently and one may restart
    three_replicas_restart: verified(933, runs::recovering(three_replicas(&["a", "-"])));
    /// the author of an edit may crash: the other two replicas converge
    crash_liveness: verified(140, eventually_identical(runs::crashing(three_replicas(&["a"])), |copy| copy));
    /// one process deletes the first character of a text that is just too long for one run of a snapshot
    long_run: verified(4, lossy(long_run()));
    /// two processes type at the start of a text of 60 characters that were typed backward
    typing_backward: verified(26, lossy(typing_backward()));
    /// two processes edit a text whose positions are abbreviated twice; its snapshot may be split after any run
    snapshot_in_many_parts: verified(80, lossy(split_anywhere()));
    /// two processes type at the ends of two branches of nested edits, each many levels of abbreviation deep
    deep_branches: verified(23, lossy(deep_branches()));
    /// three replicas make random edits and exchange full states, with all faults
    soak_state_based: soak(soaked_states());
}

/// Returns the checks of conformance to the protocol, and of the indications to `Convergence.tla`.
pub fn suite() -> Suite {
    let held = |words| held(LOSSLESS, editing("", typing(1, words)));
    let problem = Suite::of(held(&["a-b", "-"]).taking(42), held(&["a-", "b-", "c"]));
    protocol::suite().and(problem)
}

fn editing(first: &str, edits: Edits<Splice>) -> System<impl Module + use<>, Copies> {
    broadcasting(Text::from(first), edits)
}

fn broadcasting(first: Text, edits: Edits<Splice>) -> System<impl Module + use<>, Copies> {
    let system = list(causal(edits.len(), first.clone()), &first.to_string(), edits);
    identical(system, |state| &state.layer.copy, letters)
}

fn merging(first: Text, edits: Edits<Splice>) -> System<StateBased<Text>, Copies> {
    state_based(list(whole(first.clone()), &first.to_string(), edits), letters)
}

fn letters(text: &Text) -> Vec<char> {
    text.to_string().chars().collect()
}

/// Returns the text "BC", typed into the middle of `depth` nested edits that are then deleted. From a depth of 32 on,
/// its positions are abbreviated.
fn nested(depth: usize) -> Text {
    nested_with("BC", depth)
}

fn nested_with(pair: &str, depth: usize) -> Text {
    let insertions = (0..=depth).map(|index| Splice::insert(index, pair));
    let deletions = [Splice::delete(depth + 2, depth), Splice::delete(0, depth)];
    edited(insertions.chain(deletions))
}

fn edited(splices: impl Iterator<Item = Splice>) -> Text {
    let mut text = Text::default();
    for (author, splice) in splices.enumerate() {
        // Every version includes the edits with number 0.
        let dot = Dot { author: author.into(), number: 0 };
        text.apply(dot, text.prepare(dot, splice).expect("the edit is within the text"));
    }
    text
}

fn interleaved() -> System<impl Module, Copies> {
    let typed = |index, letter| vec![Splice::insert(index, letter)];
    list(causal(2, Textbook::default()), "", vec![vec![typed(0, 'a'), typed(1, 'b')], vec![typed(0, 'x')]])
        .always("no interleaving")
        .history(|copies| copies.texts().all(|text| text != "axb"))
}

/// An index may move when a peer's edit arrives, so the property concerns words whose authors had heard nothing.
fn typing_words_in(first: Text) -> System<StateBased<Text>, Copies> {
    let replacement = Splice { index: 0, delete: 1, insert: "a".to_string() };
    let one = vec![vec![Splice::insert(0, 'a'), replacement], vec![Splice::insert(1, 'b')]];
    let other = vec![vec![Splice::insert(0, 'x')], vec![Splice::insert(1, 'y')]];
    merging(first, vec![one, other])
        .always("no interleaving")
        .processes(|all| merged_words(all.states()).is_none_or(|text| text.contains("ab") && text.contains("xy")))
        .sometimes("both words are typed concurrently")
        .processes(|all| merged_words(all.states()).is_some())
        .assert_steps(|step| {
            let text = &step.after().value;
            assert!(Text::from_parts(&text.compact_parts()) == *text, "packed runs must be restored");
        })
}

/// Returns the merged text, if each process has made its two edits and has none of the other's.
fn merged_words<'a>(copies: impl Iterator<Item = (Id, &'a Versioned<Text>)>) -> Option<String> {
    let mut merged: Option<Versioned<Text>> = None;
    for (id, copy) in copies {
        if copy.version.get(id) != 2 || copy.version.events() != 2 {
            return None;
        }
        merged.get_or_insert_with(|| copy.clone()).merge(copy);
    }
    merged.map(|merged| merged.value.to_string())
}

/// Two processes insert at the same place, and one deletes a character there.
fn retyping() -> Edits<Splice> {
    vec![vec![vec![Splice::insert(1, 'a')], vec![Splice::delete(1, 1)]], vec![vec![Splice::insert(1, 'x')]]]
}

fn three_replicas(words: &[&str]) -> System<StateBased<Text>, Copies> {
    state_based(list(runs::three_merging(Text::from("B")), "B", typing(1, words)), letters)
}

fn soaked_log() -> System<OnLog<Text>, Copies> {
    let system = list(runs::three_logged(Text::from("123")), "123", runs::random_splices());
    runs::soak(log_based(keeping_edits_together(system), letters))
}

fn soaked_states() -> System<StateBased<Text>, Copies> {
    let system = keeping_edits_together(list(runs::three_merging(nested_with("12", 30)), "12", runs::random_splices()));
    runs::restorable(eventually_identical(runs::soak(state_based(system, letters)), |copy| copy))
}

fn long_run() -> System<StateBased<Text>, Copies> {
    // The properties need distinct characters. These have four bytes each.
    let text = String::from_iter(('\u{20000}'..).take(258));
    runs::restorable(merging(Text::from(&*text), typing(1, &["-", ""])))
        .always("a run has at most 1,024 bytes")
        .processes(|all| {
            all.states().all(|(_, copy)| copy.value.parts().concat().iter().all(|run| run.text.len() <= 1024))
        })
}

fn typing_backward() -> System<StateBased<Text>, Copies> {
    let first = edited(('\u{100}'..).take(60).map(|letter| Splice::insert(0, letter)));
    let depths = |text: &Text| Vec::from_iter(text.parts().concat().into_iter().map(|run| run.first.stem.len()));
    merging(first, typing(1, &["a", "x"]))
        .always("typing backward needs at most two levels")
        .processes(move |all| all.states().all(|(_, copy)| depths(&copy.value).iter().all(|depth| *depth < 2)))
        .sometimes("a character is on the second level")
        .processes(move |all| all.states().any(|(_, copy)| depths(&copy.value).contains(&1)))
}

fn split_anywhere() -> System<StateBased<Text>, Copies> {
    merging(nested(68), typing(2, &["a", "-"])).assert_steps(|step| {
        let text = &step.after().value;
        let parts = Vec::from_iter(text.parts().concat().into_iter().map(|run| vec![run]));
        assert!(Text::from_parts(&parts) == *text, "a snapshot must be restored wherever its parts end");
    })
}

/// To compare positions of different branches, a replica must jump over ancestors.
fn deep_branches() -> System<StateBased<Text>, Copies> {
    const TRUNK: usize = 34;
    const BRANCH: usize = 8;

    // Each pair goes into the middle of the one before. The second branch forks off just before the first.
    let places = (0..TRUNK + BRANCH).chain(TRUNK..TRUNK + BRANCH);
    let mut letters = '\u{100}'..;
    let first = edited(places.map(|index| Splice::insert(index, String::from_iter(letters.by_ref().take(2)))));
    let typed = |index, letter| vec![vec![Splice::insert(index, letter)]];
    merging(first, vec![typed(TRUNK + BRANCH, 'a'), typed(TRUNK + 3 * BRANCH, 'x')])
        .sometimes("a replica has both new characters, below the branches")
        .processes(|all| {
            // The first step of an abbreviated position holds its level.
            let is_deep = |run: &&Run| run.first.last.dot.number > 0 && run.first.stem[0].offset > BRANCH as u64;
            all.states().any(|(_, copy)| copy.value.parts().concat().iter().filter(is_deep).count() == 2)
        })
}
