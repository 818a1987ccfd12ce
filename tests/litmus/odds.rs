//! Probabilistic properties: random choices against an adversarial scheduler.

use super::case::{Case, case};
use synod::system::{Fair, Fairness, Predicate, Script, System};
use synod_tests::{Toy, is_in, processes};

const HEADS: u8 = 1;
const TAILS: u8 = 2;

/// A process that chooses among `values` on start and records the outcome.
fn choosing(values: &'static [u8]) -> Toy {
    Toy::new()
        .on_start(|it, _| it.out.choose_random("coin", values.to_vec()))
        .on_choice(|it, value| it.state.push(value))
}

fn coins(count: usize) -> System<Toy> {
    System::new((0..count).map(|_| choosing(&[HEADS, TAILS])))
}

/// At least `count` processes have recorded heads.
fn heads(count: usize) -> Predicate<Toy, ()> {
    processes(move |p| p.states().filter(|(_, kept)| kept.contains(&HEADS)).count() >= count)
}

/// The first two processes have recorded the same value.
fn alike() -> Predicate<Toy, ()> {
    processes(|p| {
        let kept = |id: usize| p.get(id.into()).state().and_then(|kept| kept.first());
        kept(0).is_some() && kept(0) == kept(1)
    })
}

/// Process 0 has a coin, and the application of process 1 guesses the outcome.
fn guessing(coin: Toy, guess: Toy) -> System<Toy> {
    System::new([coin, guess]).script(1, Script::choosing([[HEADS, TAILS]]))
}

/// The coin is tossed after the guess arrives.
fn tossed_afterwards() -> System<Toy> {
    let coin = choosing(&[]).on_message(|it, _, _| it.out.choose_random("coin", vec![HEADS, TAILS]));
    let guess = Toy::new().on_request(|it, guess| {
        it.state.push(guess);
        it.send(0, guess);
    });
    guessing(coin, guess)
}

/// A coin that is tossed until it shows heads, at most three times. The process records every outcome.
fn up_to_three() -> System<Toy> {
    System::new([choosing(&[HEADS, TAILS]).on_choice(|it, fell| {
        it.state.push(fell);
        if fell == TAILS && it.state.len() < 3 {
            it.out.choose_random("coin", vec![HEADS, TAILS]);
        }
    })])
}

/// A coin that is tossed until it shows heads.
fn for_ever() -> System<Toy> {
    System::new([choosing(&[HEADS, TAILS]).on_choice(|it, fell| match fell {
        HEADS => it.state.push(HEADS),
        _ => it.out.choose_random("coin", vec![HEADS, TAILS]),
    })])
}

/// Two processes that toss a coin and indicate the outcome. One may stop.
fn stopping() -> System<Toy> {
    let coin = || {
        choosing(&[HEADS, TAILS]).on_choice(|it, fell| {
            it.state.push(fell);
            it.indicate(fell);
        })
    };
    System::new([coin(), coin()]).crash_stop(1)
}

pub fn cases() -> Vec<Case> {
    [tosses(), schedulers(), ends()].into_iter().flatten().collect()
}

fn tosses() -> Vec<Case> {
    let loaded = || System::new([choosing(&[HEADS, HEADS, TAILS])]);
    vec![
        // Pending, heads, tails.
        case("a coin", coins(1).with_probability("heads", (1, 2)).that(heads(1)), 3, 3).holds("heads").odds(1, 2),
        case("a coin, overrated", coins(1).with_probability("heads", (51, 100)).that(heads(1)), 3, 3)
            .lasso("heads", 1)
            .odds(1, 2)
            .by(&["p0 chooses 2 for coin"]),
        case(
            "it falls",
            coins(1).with_probability("it falls", (1, 1)).processes(|p| p.get(0.into()).state() != Some(&vec![])),
            3,
            3,
        )
        .holds("it falls")
        .odds(1, 1),
        case("never on its edge", coins(1).with_probability("edge", (1, 100)).that(is_in(0, [3])), 3, 3)
            .lasso("edge", 1)
            .odds(0, 1),
        // A value listed twice is twice as likely, and has two steps.
        case("a loaded coin", loaded().with_probability("heads", (2, 3)).that(heads(1)), 3, 4)
            .holds("heads")
            .odds(2, 3),
        // Each is pending, heads or tails: 3², and 2 * 2 * 3 steps.
        case("two coins", coins(2).with_probability("both", (1, 4)).that(heads(2)), 9, 13).holds("both").odds(1, 4),
        case("two coins, one heads", coins(2).with_probability("one", (3, 4)).that(heads(1)), 9, 13)
            .holds("one")
            .odds(3, 4),
        case("two coins alike", coins(2).with_probability("alike", (1, 2)).that(alike()), 9, 13)
            .holds("alike")
            .odds(1, 2),
        // 0, 1 or 2 tails so far, and then heads or not yet; or three tails.
        case("up to three tosses", up_to_three().with_probability("heads", (7, 8)).that(heads(1)), 7, 7)
            .holds("heads")
            .odds(7, 8),
    ]
}

/// The scheduler sees past outcomes but not future ones.
fn schedulers() -> Vec<Case> {
    vec![
        // The scheduler picks the wrong guess. Each process has three states and two possible steps: 2 * 2 * 3.
        case(
            "a guess at any time",
            guessing(choosing(&[HEADS, TAILS]), Toy::new().on_request(|it, guess| it.state.push(guess)))
                .with_probability("guessed", (1, 4))
                .that(alike()),
            9,
            13,
        )
        .lasso("guessed", 2)
        .odds(0, 1),
        // No guess; then for each guess: in flight, pending, heads, tails.
        case("a guess before the toss", tossed_afterwards().with_probability("guessed", (1, 2)).that(alike()), 9, 9)
            .holds("guessed")
            .odds(1, 2),
        // The same question, but the scheduler makes the choices.
        case("a guess, eventually", tossed_afterwards().eventually("guessed").that(alike()), 9, 9).lasso("guessed", 3),
        // One process may stop in the step in which its coin shows heads, before that is observed. If the first does,
        // the other coin decides: 1/2 of 1/2. If the first shows tails, the other stops. States: 3², and 2 * 3 with one
        // stopped. Steps: 2 * 2 * 3 tosses, as many with a stop, 2 * 9 stops between steps, and 2 * 2 tosses while the
        // other is stopped.
        case("stopped by the result", stopping().with_probability("heads", (1, 4)).that(heads(1)), 15, 47)
            .holds("heads")
            .odds(1, 4),
    ]
}

/// Cases without fairness, and undecided cases.
fn ends() -> Vec<Case> {
    let idle = coins(1).fairness(Fair::Choices, Fairness::None);
    let short = up_to_three().explore_while("short").processes(|p| p.states().all(|(_, kept)| kept.len() < 2));
    vec![
        case("nobody has to toss", idle.with_probability("heads", (1, 2)).that(heads(1)), 3, 3)
            .lasso("heads", 0)
            .odds(0, 1),
        // Tails leads back to the initial state.
        case("tossed for ever", for_ever().with_probability("heads", (1, 2)).that(heads(1)), 2, 3).open("heads"),
        // Tossed, heads, tails and tossed again.
        case("a cut before the end", short.with_probability("heads", (1, 2)).that(heads(1)), 3, 3).open("heads"),
    ]
}
