//! The playgrounds, driven as the Explorer's page drives them.

use synod::random::Random;
use synod_models::run::{Move, Playground, Run};
use synod_models::{Case, view};

const ALL: [&str; 11] =
    ["raft", "multi_paxos", "paxos", "two_phase", "abd", "causal", "pbft", "dynamo", "gfs", "spanner", "text"];

fn case(name: &str) -> Case {
    let algorithm = synod_models::algorithms().into_iter().find(|algorithm| algorithm.name == name).unwrap();
    synod_explorer::extend(algorithm).systems.pop().unwrap()
}

#[derive(Clone)]
struct Game(Run);

impl Game {
    fn new(name: &str) -> Self {
        Game(Run::new(&case(name).system).unwrap())
    }

    fn settings(&self) -> Playground {
        *view::playground(self.0.last().cursor.system()).unwrap()
    }

    fn make(&mut self, next: Move) {
        self.0.make(next).unwrap();
        let last = self.0.last();
        assert!(last.cursor.verdicts().iter().all(|it| !it.starts_with("VIOLATED")), "{:#?}", last.cursor.state());
        assert!(last.pictures.iter().flatten().all(|picture| !picture.role().is_empty()), "a view panicked");
    }

    /// Plays for at most `seconds` at normal speed, and returns whether the goal was reached.
    fn play(&mut self, seconds: u32, goal: impl Fn(&Self) -> bool) -> bool {
        let mut left = f64::from(seconds);
        while let Some((due, _)) = self.0.last().scheduled().filter(|_| !goal(self)) {
            left -= (due - self.0.last().schedule.now).div_duration_f64(self.0.last().pace());
            if left < 0.0 {
                break;
            }
            self.make(Move::Next);
        }
        goal(self)
    }

    fn ask_within(&mut self, seconds: u32, id: usize, line: &str) -> Option<String> {
        let (first, start) = (self.0.path.len(), format!("{line} → "));
        let result = |game: &Self| {
            let mut new = game.0.last().results[id].iter().filter(|(step, _)| *step >= first);
            new.find_map(|(_, text)| text.strip_prefix(&start).map(String::from))
        };
        self.make(Move::Type(id, line.to_string()));
        self.play(seconds, |game| result(game).is_some());
        result(self)
    }

    fn ask(&mut self, id: usize, line: &str) -> String {
        self.ask_within(300, id, line).expect(line)
    }

    /// Takes the step whose kind and sentence start with this text.
    fn step(&mut self, text: &str) {
        let last = self.0.last();
        let mut texts = last.choices().0.iter().map(|step| last.cursor.describe(step));
        let index = texts.position(|it| format!("{} {}", it.kind, it.sentence).starts_with(text)).expect(text);
        self.make(Move::Choice(index));
    }

    fn with_role(&self, role: &str) -> Vec<usize> {
        let pictures = &self.0.last().pictures;
        (0..pictures.len()).filter(|id| pictures[*id].as_ref().unwrap().role() == role).collect()
    }
}

#[test]
fn every_example_gets_a_result_at_every_extreme_size() {
    for case in ALL.map(case) {
        for is_largest in [false, true] {
            let size = |range: std::ops::RangeInclusive<usize>| *if is_largest { range.end() } else { range.start() };
            let sizes = Vec::from_iter(case.system.parameters().iter().map(|it| (it.name(), size(it.range()))));
            let mut game = Game(Run::new(&case.system.resize(&sizes).unwrap()).unwrap());
            for (line, _) in game.settings().examples {
                let mut ids = 0..game.0.last().pictures.len();
                let id = ids.find(|id| game.0.last().rejection(*id, line).is_none()).expect(line);
                assert!(!game.ask(id, line).starts_with("refused"), "{sizes:?} {line}");
            }
        }
    }
}

#[test]
fn bad_input_gets_a_hint() {
    for game in ALL.map(Game::new) {
        for line in ["", "put", "nonsense x 1", "delete -1 x", "remove p99", "leave x", &"put x 1".repeat(10_000)] {
            for id in [0, game.0.last().pictures.len() - 1, 999] {
                assert!(game.0.last().rejection(id, line).is_some_and(|hint| hint.ends_with('.')), "{line}");
            }
        }
    }
}

#[test]
fn nothing_happens_that_the_user_did_not_ask_for() {
    for mut game in ALL.map(Game::new) {
        game.play(10, |_| false);
        let mut steps = game.0.moments.iter().filter_map(|moment| moment.trace());
        assert!(steps.all(|step| ["deliver", "timeout", "choose"].contains(&step.kind)));
    }
}

#[test]
fn random_requests_and_faults_break_nothing() {
    for mut game in ALL.map(Game::new) {
        let (mut random, examples, count) = (Random::new(1), game.settings().examples, game.0.last().sides.len());
        for _ in 0..60 {
            let (id, line) = (random.below(count), examples[random.below(examples.len())].0);
            match random.below(8) {
                _ if !game.0.last().cursor.is_up(id) => game.step(&format!("recover p{id}")),
                0 if game.0.last().cursor.system().fault_kinds().contains(&"restart") => {
                    game.step(&format!("crash p{id}"))
                }
                1 => game.make(Move::Partition((0..count).map(|_| random.below(3) as u8).collect())),
                2 | 3 => game.make(Move::Partition(Vec::new())),
                _ if game.0.last().rejection(id, line).is_none() => game.make(Move::Type(id, line.to_string())),
                _ => {}
            }
            game.play(2, |_| false);
        }
    }
}

#[test]
fn raft_replaces_a_crashed_or_isolated_leader_within_fifteen_seconds() {
    let mut game = Game::new("raft");
    assert_eq!(game.ask(0, "put x 1"), "ok");
    let old = game.with_role("leader")[0];
    for moment in 0..100 {
        game.make(Move::Next);
        let mut game = game.clone();
        match moment % 2 {
            0 => game.step(&format!("crash p{old}")),
            _ => game.make(Move::Partition((0..5).map(|id| u8::from(id == old)).collect())),
        }
        assert!(game.play(15, |game| game.with_role("leader").len() == 2), "{moment}");
    }
}

#[test]
fn raft_gains_a_server_and_stalls_in_three_parts() {
    let mut game = Game::new("raft");
    assert_eq!(game.ask(0, "put <é> \"[1"), "ok");
    assert_eq!(game.ask(game.with_role("leader")[0], "add"), "ok");
    assert_eq!((game.ask(5, "get <é>").as_str(), game.with_role("spare")), ("\"[1", vec![6, 7]));
    game.make(Move::Partition(vec![0, 0, 1, 1, 2, 2]));
    assert_eq!(game.ask_within(15, 0, "put x 2"), None);
    game.make(Move::Partition(Vec::new()));
    assert_eq!([game.ask(0, "put x 3"), game.ask(4, "get x")], ["ok", "3"]);
}

#[test]
fn pbft_tolerates_one_lying_replica() {
    for liar in [0, 2] {
        let mut game = Game::new("pbft");
        game.ask(liar, "lie");
        assert_eq!([game.ask(4, "put x 1"), game.ask(4, "get x")], ["ok", "1"]);
        assert_eq!(game.with_role("primary"), [usize::from(liar == 0)]);
    }
}

#[test]
fn both_sides_of_a_partition_write_to_dynamo_and_to_the_text() {
    for (name, writes, read) in
        [("dynamo", ["put x a", "put x b"], "get x"), ("text", ["append a", "append b"], "read")]
    {
        let mut game = Game::new(name);
        game.make(Move::Partition(vec![0, 0, 1, 1]));
        assert_eq!([game.ask(0, writes[0]), game.ask(2, writes[1])], ["ok", "ok"]);
        game.make(Move::Partition(Vec::new()));
        game.play(60, |_| false);
        let merged = game.ask(1, read);
        assert!(merged.contains('a') && merged.contains('b'), "{merged}");
    }
}

#[test]
fn reliable_links_hold_messages_during_a_partition() {
    let mut game = Game::new("abd");
    game.make(Move::Partition(vec![1]));
    assert_eq!(game.ask_within(60, 0, "write 7"), None);
    game.make(Move::Partition(Vec::new()));
    game.play(60, |_| false);
    assert_eq!(game.ask(2, "read"), "7");
}

#[test]
fn paxos_decides_once_and_one_vote_aborts_a_commit() {
    let mut game = Game::new("paxos");
    assert_eq!([game.ask(0, "propose red"), game.ask(1, "propose blue")], ["decided red"; 2]);
    let mut game = Game::new("two_phase");
    assert_eq!([game.ask(0, "commit"), game.ask(1, "vote no"), game.ask(0, "commit")], ["committed", "ok", "aborted"]);
}

#[test]
fn gfs_and_spanner_survive_the_crash_of_any_server() {
    let mut game = Game::new("gfs");
    assert_eq!(game.ask(5, "append /log a b"), "at offset 0");
    for (mut game, id) in vec![game; 4].into_iter().zip(1..) {
        game.step(&format!("crash p{id}"));
        assert_eq!([game.ask(5, "append log c"), game.ask(5, "read /log")], ["at offset 3", "[a b, c]"]);
    }
    let mut game = Game::new("spanner");
    assert!(game.ask(6, "put x 5 y 5").starts_with("committed"));
    for (id, mut game) in vec![game; 3].into_iter().enumerate() {
        game.step(&format!("crash p{id}"));
        assert!(game.ask(6, "add x -1 y 1").starts_with("committed"));
        assert!(game.ask(7, "get x y").starts_with("x=4 y=6"));
    }
}
