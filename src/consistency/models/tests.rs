//! Tests of the checker on histories from the literature, and against each model's definition on small random ones.

use super::*;
use crate::consistency::{Answer, Operation, Register};

/// Two registers, x and y.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Memory([Option<u8>; 2]);

/// An operation on x, which is 0, or on y, which is 1.
type On = (usize, Operation<u8>);

impl Object for Memory {
    type Operation = On;
    type Answer = Answer<u8>;

    fn apply(&mut self, (variable, operation): &On) -> Answer<u8> {
        let mut register = Register(self.0[*variable]);
        let answer = register.apply(operation);
        self.0[*variable] = register.0;
        answer
    }

    fn changes_nothing((_, operation): &On) -> bool {
        Register::changes_nothing(operation)
    }

    fn tells_of((variable, operation): &On, answer: &Answer<u8>, (other, change): &On) -> Option<bool> {
        Register::tells_of(operation, answer, change).map(|tells| tells && variable == other)
    }
}

/// Parses a history. Each operation has a client, an action, and invocation and response times. `wx1` writes 1 to x,
/// and `rx0` reads x as empty.
fn history(text: &str) -> Vec<Recorded<Memory>> {
    let recorded = |operation: &str| {
        let mut parts = operation.split_whitespace();
        let mut next = || parts.next().expect("client, operation, call, answer");
        let (client, what, called, answered) = (next(), next().as_bytes(), next(), next());
        let (variable, value) = (usize::from(what[1] == b'y'), what[2] - b'0');
        let (operation, answer) = match what[0] {
            b'w' => (Operation::Write(value), Answer::Written),
            _ => (Operation::Read, Answer::Value((value > 0).then_some(value))),
        };
        let number = |text: &str| text.parse().expect("a number");
        Recorded {
            client: number(client),
            operation: (variable, operation),
            called: number(called),
            answered: Some((number(answered), answer)),
        }
    };
    text.split(',').map(recorded).collect()
}

const MODELS: [Model; 5] = [Model::Linearizable, Model::Sequential, Model::Causal, Model::Fifo, Model::ReadYourWrites];

/// Histories, and under which of [`MODELS`] they are allowed.
const VERDICTS: [(&str, &str); 17] = [
    ("2 rx0 0 1, 1 wx3 2 3", "yes yes yes yes yes"),
    ("1 wx3 0 5, 2 rx3 1 2", "yes yes yes yes yes"),
    ("1 wx3 0 5, 2 rx0 1 2", "yes yes yes yes yes"),
    ("1 wx3 0 1, 2 rx0 2 3", "no yes yes yes yes"),
    ("1 wx1 0 1, 2 rx0 2 3, 3 rx1 2 3", "no yes yes yes yes"),
    ("1 wx1 0 3, 2 rx1 1 5, 1 wx2 4 8, 3 rx2 6 9", "yes yes yes yes yes"),
    ("1 wx1 0 1, 2 wx2 2 3, 3 rx1 4 5", "no yes yes yes yes"),
    ("1 wx1 0 1, 2 wx2 2 3, 3 rx2 4 5, 4 rx2 6 7, 3 rx1 8 9, 4 rx1 10 11", "no yes yes yes yes"),
    ("1 wx1 0 1, 2 wx2 2 3, 3 rx2 4 5, 4 rx1 6 7, 3 rx1 8 9, 4 rx2 10 11", "no no yes yes yes"),
    ("1 wx1 0 1, 2 rx1 2 3, 2 wy1 4 5, 3 ry1 6 7, 3 rx0 8 9", "no no no yes yes"),
    ("1 wx1 0 1, 1 wy1 2 3, 3 ry1 4 5, 3 rx0 6 7", "no no no no yes"),
    ("1 wx1 0 1, 2 rx1 2 3, 3 rx0 4 5, 3 rx1 6 7", "no yes yes yes yes"),
    ("1 wx3 0 1, 1 wx4 2 3, 2 rx4 4 5, 2 rx3 6 7", "no no no no yes"),
    ("1 wx4 0 1, 1 rx0 2 3, 1 rx4 4 5", "no no no no no"),
    ("1 rx0 0 1, 1 wx4 2 3, 1 rx4 4 5", "yes yes yes yes yes"),
    // Independent reads of independent writes.
    ("1 wx1 0 1, 2 wx2 0 1, 3 rx1 2 3, 3 rx2 4 5, 4 rx2 2 3, 4 rx1 4 5", "no no yes yes yes"),
    // Dekker: each has written before it reads.
    ("1 wx1 0 1, 1 ry0 2 3, 2 wy1 0 1, 2 rx0 2 3", "no no yes yes yes"),
];

fn is_satisfied<O: Object + Default>(history: &[Recorded<O>], model: Model) -> bool {
    match check_history(&O::default(), history, model) {
        Ok(Finding::Satisfied) => true,
        Ok(Finding::Violated(_)) => false,
        other => panic!("{other:?}: {model:?}, {history:?}"),
    }
}

#[test]
fn verdicts_match_the_literature() {
    for (text, verdicts) in VERDICTS {
        let history = history(text);
        let found = MODELS.map(|model| if is_satisfied(&history, model) { "yes" } else { "no" });
        assert_eq!(found.join(" "), verdicts, "{text}");
    }
}

/// A history of a few operations, which depends on the seed. Each value is written once to a variable.
fn random(seed: u64) -> Vec<Recorded<Memory>> {
    let mut random = crate::random::Random::new(seed);
    let mut below = |limit: u64| random.next_number() % limit;
    let (mut busy_until, count) = ([0; 3], 3 + below(3));
    (0..count)
        .map(|number| {
            let client = below(3) as usize;
            let called = busy_until[client] + below(4);
            let answered = called + 1 + below(4);
            busy_until[client] = answered + 1;
            let variable = below(4) as usize / 3;
            let (operation, answer) = match below(2) {
                0 => (Operation::Write(number as u8 + 1), Answer::Written),
                _ => {
                    (Operation::Read, Answer::Value(Some(below(count) as u8 + 1).filter(|value| *value < count as u8)))
                }
            };
            let answered = (below(6) > 0).then_some((answered, answer));
            Recorded { client: client as u64, operation: (variable, operation), called, answered }
        })
        .collect()
}

/// An order that a model's definition requires.
struct Wanted {
    /// Whether the order must produce each operation's response.
    is_right: Vec<bool>,
    /// Whether an operation has to come before another.
    before: Vec<Vec<bool>>,
}

fn wanted(history: &[Recorded<Memory>], model: Model) -> Vec<Wanted> {
    let all = 0..history.len();
    let in_time = |first: usize, second: usize| {
        history[first].answered.as_ref().is_some_and(|(answered, _)| *answered < history[second].called)
    };
    let changes = |place: usize| !Memory::changes_nothing(&history[place].operation);
    let is_told = |cause: usize, effect: usize| {
        let Recorded { operation, answered, .. } = &history[effect];
        cause != effect
            && answered
                .as_ref()
                .is_some_and(|(_, answer)| Memory::tells_of(operation, answer, &history[cause].operation) == Some(true))
    };
    let own = |first: usize, second: usize| history[first].client == history[second].client && in_time(first, second);
    let order = |is_before: &dyn Fn(usize, usize) -> bool, is_right: &dyn Fn(usize) -> bool| Wanted {
        is_right: all.clone().map(|place| history[place].answered.is_some() && is_right(place)).collect(),
        before: all.clone().map(|first| all.clone().map(|second| is_before(first, second)).collect()).collect(),
    };
    let clients = || (0..3).map(|client| move |place: usize| history[place].client == client);
    let reads = || all.clone().filter(|place| !changes(*place));
    let is_quiet =
        |read: &usize| !all.clone().any(|other| changes(other) && !in_time(other, *read) && !in_time(*read, other));
    match model {
        Model::Linearizable | Model::StrictlySerializable => vec![order(&in_time, &|_| true)],
        Model::Sequential => vec![order(&own, &|_| true)],
        Model::Serializable => vec![order(&|_, _| false, &|_| true)],
        Model::Causal => clients()
            .map(|is_own| order(&|first, second| own(first, second) || is_told(first, second), &is_own))
            .collect(),
        Model::Fifo => clients().map(|is_own| order(&own, &is_own)).collect(),
        Model::ReadYourWrites => clients()
            .map(|is_own| order(&|first, second| is_own(first) && changes(first) && own(first, second), &is_own))
            .collect(),
        Model::Regular => reads().map(|read| order(&in_time, &|place| place == read)).collect(),
        Model::Safe => reads().filter(is_quiet).map(|read| order(&in_time, &|place| place == read)).collect(),
    }
}

/// Returns whether the order can be completed after the operations in the bit set `happened`. Tries every order.
fn goes_on(history: &[Recorded<Memory>], wanted: &Wanted, memory: &Memory, happened: u32) -> bool {
    let has_happened = |place: usize| happened & 1 << place != 0;
    let all = 0..history.len();
    all.clone().all(|place| has_happened(place) || history[place].answered.is_none())
        || all.clone().any(|place| {
            let may_happen =
                !has_happened(place) && all.clone().all(|other| has_happened(other) || !wanted.before[other][place]);
            let mut memory = memory.clone();
            let answer = memory.apply(&history[place].operation);
            let is_right =
                history[place].answered.as_ref().is_none_or(|(_, was)| !wanted.is_right[place] || *was == answer);
            may_happen && is_right && goes_on(history, wanted, &memory, happened | 1 << place)
        })
}

fn is_satisfied_by_definition(history: &[Recorded<Memory>], model: Model) -> bool {
    wanted(history, model).iter().all(|wanted| goes_on(history, wanted, &Memory::default(), 0))
}

#[test]
#[ignore = "slow; .ci/long runs it"]
fn verdicts_match_the_definitions_on_small_histories() {
    for model in Model::ALL {
        let mut satisfied = 0;
        let count = 2000;
        for seed in 0..count {
            let history = random(seed);
            let finding = check_history(&Memory::default(), &history, model).expect("each value is written once");
            let is_satisfied = finding == Finding::Satisfied;
            assert_eq!(is_satisfied, is_satisfied_by_definition(&history, model), "{model:?}: {history:#?}");
            satisfied += u64::from(is_satisfied);
            if let Finding::Violated(violation) = finding {
                let end = history[violation.until].answered.as_ref().expect("an answer ends it").0;
                let concerned = known_until(&history, &violation.concerned, end, model);
                assert!(!is_satisfied_by_definition(&concerned, model), "{model:?}, {violation:?}: {history:#?}");
                let all: Vec<usize> = (0..history.len()).collect();
                let before = known_until(&history, &all, end - 1, model);
                assert!(violation.is_shortest && is_satisfied_by_definition(&before, model), "{model:?}: {history:#?}");
            }
        }
        assert!((count / 10..count * 99 / 100).contains(&satisfied), "{model:?}: {satisfied} of {count}");
    }
}

/// Returns the selected operations as seen at time `end`.
fn known_until(history: &[Recorded<Memory>], places: &[usize], end: u64, model: Model) -> Vec<Recorded<Memory>> {
    let known = places.iter().map(|place| {
        let mut recorded = history[*place].clone();
        recorded.answered.take_if(|(answered, _)| *answered > end);
        recorded
    });
    known.filter(|recorded| recorded.called <= end || !model.respects_real_time()).collect()
}

#[test]
#[ignore = "slow; .ci/long runs it"]
fn stronger_models_allow_less() {
    let stronger = [
        (Model::Linearizable, Model::Sequential),
        (Model::Sequential, Model::Causal),
        (Model::Sequential, Model::Serializable),
        (Model::Causal, Model::Fifo),
        (Model::Fifo, Model::ReadYourWrites),
        (Model::Linearizable, Model::Regular),
        (Model::Regular, Model::Safe),
    ];
    let mut strictly = [0; 7];
    for history in VERDICTS.iter().map(|(text, _)| history(text)).chain((0..2000).map(random)) {
        for ((strong, weak), strictly) in stronger.iter().zip(&mut strictly) {
            let [is_strong, is_weak] = [strong, weak].map(|model| is_satisfied(&history, *model));
            assert!(is_weak || !is_strong, "{strong:?}, {weak:?}: {history:#?}");
            *strictly += usize::from(is_weak && !is_strong);
        }
    }
    assert!(strictly.iter().all(|histories| *histories > 0), "{strictly:?}");
}

#[test]
fn invalid_ambiguous_and_over_budget_histories_get_no_verdict() {
    let early = history("1 wx1 3 2");
    let refused = Err(Unjudged::AnsweredBeforeCalled { record: 0 });
    assert_eq!(check_history(&Memory::default(), &early, Model::Linearizable), refused);
    // The read may have observed either write of 1.
    let twice = history("1 wx1 0 1, 2 wx1 0 1, 3 rx1 2 3");
    assert_eq!(check_history(&Memory::default(), &twice, Model::Causal), Err(Unjudged::Ambiguous { record: 2 }));
    assert_eq!(check_history(&Memory::default(), &twice, Model::Linearizable), Ok(Finding::Satisfied));
    let undecided = Ok(Finding::Undecided { positions: 0 });
    assert_eq!(check_history_within(&Memory::default(), &twice, Model::Linearizable, 0), undecided);
}

#[test]
fn a_violation_is_explained_by_few_operations() {
    // The second client reads 2, then 1, after many unrelated operations.
    let others: String = (0..20).map(|number| format!("4 wy9 {} {}, ", 4 * number, 4 * number + 1)).collect();
    let history = history(&format!("{others}1 wx1 90 91, 1 wx2 92 93, 2 rx2 94 95, 2 rx1 96 97, 2 rx2 98 99"));
    let Ok(Finding::Violated(violation)) = check_history(&Memory::default(), &history, Model::Linearizable) else {
        panic!("it is not linearizable")
    };
    assert_eq!((violation.until, violation.is_shortest), (23, true));
    assert_eq!(violation.concerned, [20, 21, 23]);
    let said = "\
the violation first appears at client 2, 96 to 97: (0, Read) answered Value(Some(1))
  client 1, 90 to 91: (0, Write(1)) answered Written
  client 1, 92 to 93: (0, Write(2)) answered Written
  client 2, 96 to 97: (0, Read) answered Value(Some(1))";
    assert_eq!(violation.explain(&history), said);
}

#[test]
fn a_read_that_the_model_allows_is_not_blamed() {
    let cases = [
        ("1 rx7 0 1, 2 wx7 2 3, 3 rx9 4 5", Model::Sequential),
        ("1 rx7 0 1, 2 wx7 2 3, 3 rx9 4 5", Model::Serializable),
        ("1 wx1 0 3, 2 rx8 1 2, 3 rx9 4 5", Model::Safe),
    ];
    for (text, model) in cases {
        let expected = Violation { until: 2, is_shortest: true, concerned: vec![2] };
        assert_eq!(
            check_history(&Memory::default(), &history(text), model),
            Ok(Finding::Violated(expected)),
            "{model:?}"
        );
        assert_eq!(satisfies(&Memory::default(), &history(text), model, POSITIONS), Ok(Some(false)));
    }
}

#[test]
fn a_pending_operation_may_precede_an_equal_completed_one() {
    /// Hands out consecutive numbers.
    #[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
    struct Tickets(u8);

    impl Object for Tickets {
        type Operation = ();
        type Answer = u8;

        fn apply(&mut self, (): &()) -> u8 {
            self.0 += 1;
            self.0
        }

        fn changes_nothing((): &()) -> bool {
            false
        }
    }

    let take = |client, answered| Recorded::<Tickets> { client, operation: (), called: 0, answered };
    let is_valid = |ticket| is_satisfied(&[take(1, None), take(2, Some((1, ticket)))], Model::Linearizable);
    assert_eq!([1, 2, 3].map(is_valid), [true, true, false]);
}

fn eventual(history: &[Recorded<Memory>]) -> Result<Finding, Unjudged> {
    check_eventual(&Memory::default(), history, POSITIONS)
}

#[test]
fn eventual_consistency_depends_only_on_the_final_reads() {
    let concerned = |text| match eventual(&history(text)) {
        Ok(Finding::Violated(violation)) => violation.concerned,
        other => other.map(|finding| assert_eq!(finding, Finding::Satisfied)).map(|()| Vec::new()).expect(text),
    };
    // A client misses its own write at first, which violates read-your-writes.
    assert_eq!(concerned("1 wx4 0 1, 1 rx0 2 3, 1 rx4 4 5, 2 rx4 4 5"), [0; 0]);
    // The earlier write wins everywhere.
    assert_eq!(concerned("1 wx1 0 1, 1 wx2 2 3, 1 rx1 4 5, 2 rx1 4 5"), [0; 0]);
    // A read that overlaps the write is not final.
    assert_eq!(concerned("1 wx1 0 2, 2 rx0 2 3, 1 rx1 4 5"), [0; 0]);
    // The replicas diverge permanently, which causal consistency allows.
    let diverged = "1 wx1 0 1, 2 wx2 0 1, 1 rx1 2 3, 2 rx2 2 3";
    assert_eq!(concerned(diverged), [2, 3]);
    assert!(is_satisfied(&history(diverged), Model::Causal));
    // The replicas agree, but have lost a write or invented a value.
    assert_eq!(concerned("1 wx1 0 1, 1 rx0 2 3, 2 rx0 2 3"), [1]);
    assert_eq!(concerned("1 wx1 0 1, 1 rx7 2 3, 2 rx7 2 3"), [1]);
    assert_eq!(eventual(&history("1 rx0 0 1, 1 wx1 2 3")), Err(Unjudged::NoFinalRead));
    assert_eq!(eventual(&history("1 rx0 1 0")), Err(Unjudged::AnsweredBeforeCalled { record: 0 }));
    let undecided = check_eventual(&Memory::default(), &history("1 wx1 0 1, 1 rx0 2 3"), 0);
    assert_eq!(undecided, Ok(Finding::Undecided { positions: 0 }));
}

#[test]
fn eventual_consistency_matches_its_definition_on_small_histories() {
    let mut satisfied = 0;
    for seed in 0..2000 {
        let mut recorded = random(seed);
        let earlier = recorded.len();
        // Each client reads both variables again, and for a third of the seeds one replica differs.
        let (x, y) = (seed % 5, seed / 5 % 2 * (seed / 10 % 5));
        let reads = |client| {
            let x = if client == 2 && seed % 3 == 0 { seed / 3 % 5 } else { x };
            format!("{client} rx{x} 100 101, {client} ry{y} 102 103")
        };
        recorded.extend(history(&[0, 1, 2].map(reads).join(",")));
        assert_eq!(final_reads(&recorded), Vec::from_iter(earlier..earlier + 6));
        let is_update = |place: usize| !Memory::changes_nothing(&recorded[place].operation);
        let mut states = vec![(Memory::default(), 0)];
        let mut expected = false;
        while let Some((mut memory, applied)) = states.pop() {
            let rest = Vec::from_iter((0..earlier).filter(|place| is_update(*place) && applied & 1 << place == 0));
            let mut returns =
                |read: &Recorded<Memory>| memory.apply(&read.operation) == read.answered.clone().unwrap().1;
            expected |= rest.iter().all(|place| recorded[*place].answered.is_none())
                && recorded[earlier..].iter().all(&mut returns);
            for place in rest {
                let mut next = memory.clone();
                next.apply(&recorded[place].operation);
                states.push((next, applied | 1 << place));
            }
        }
        let finding = eventual(&recorded).expect("there are final reads");
        assert!(!matches!(finding, Finding::Undecided { .. }));
        assert_eq!(finding == Finding::Satisfied, expected, "{recorded:#?}");
        satisfied += usize::from(expected);
    }
    assert!((100..1900).contains(&satisfied), "{satisfied}");
}

#[test]
fn eventual_consistency_of_10_000_writes_takes_few_search_states() {
    let record = |time, operation, answer| Recorded::<Register<u64>> {
        client: time % 5,
        operation,
        called: 2 * time,
        answered: Some((2 * time + 1, answer)),
    };
    let mut history = Vec::from_iter((0..10_000).map(|time| record(time, Operation::Write(time), Answer::Written)));
    history.extend((10_000..10_005).map(|time| record(time, Operation::Read, Answer::Value(Some(17)))));
    assert_eq!(check_eventual(&Register::default(), &history, 10), Ok(Finding::Satisfied));
}
