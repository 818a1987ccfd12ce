//! `mutants --generated` in a workspace with a single binary, whose protocol is a path dependency outside of it.

use super::{Project, checkout, files, read};
use std::fs;

const WORKSPACE: &str = r#"
[workspace]
members = ["tools/*"]
resolver = "3"
package.edition = "2024"
lints.rust.unused = "deny"

[workspace.dependencies]
counter = { path = "../the counter" }
synod = { path = 'CHECKOUT', features = ["runtime"] }
synod-tool = { path = 'CHECKOUT/tool' }
"#;

const TOOL: &str = r#"
package = { name = "verify", edition.workspace = true }
dependencies = { counter.workspace = true, synod.workspace = true, synod-tool.workspace = true }
lints.workspace = true
"#;

const MAIN: &str = r#"
use synod::system::System;

fn system() -> System<counter::Counter> {
    let system = System::new([counter::Counter]);
    system.finally("it counts to three").processes(|all| all.states().all(|(_, count)| counter::is_done(*count)))
}

fn main() -> std::process::ExitCode {
    synod_tool::main([synod_tool::Algorithm::new("counter").system("one", system())])
}

#[allow(dead_code)]
fn double(number: u32) -> u32 {
    let mut sum = 0;
    sum += 2 * number;
    sum
}

#[test]
fn doubles() {
    assert_eq!(double(2), 4);
}
"#;

const COUNTER: &str = r#"
package = { name = "counter", edition = "2021" }
dependencies.synod = { path = 'CHECKOUT', features = ["runtime"] }
"#;

const LIBRARY: &str = r#"#![deny(warnings, unused_parens)]
mod actor;
pub use actor::Counter;

pub fn is_done(count: u32) -> bool {
    count >= 3
}
"#;

const ACTOR: &str = r#"use std::{borrow::Cow, time::Duration};
use synod::stateright::actor::{Actor, Id, Out};

#[derive(Clone)]
pub struct Counter;

impl Actor for Counter {
    type Msg = synod::event::Event<(), (), ()>;
    type State = u32;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) -> u32 {
        out.set_timer((), Duration::ZERO..Duration::ZERO);
        0
    }

    fn on_timeout(&self, _: Id, count: &mut Cow<u32>, _: &(), out: &mut Out<Self>) {
        let next;
        next = **count + 1;
        *count.to_mut() = next;
        print!("no newline");
        out.cancel_timer(());
        if next < 3 {
            out.set_timer((), Duration::ZERO..Duration::ZERO);
        }
    }
}
"#;

fn project() -> Project {
    let project = Project::new();
    for (file, text) in [
        ("Cargo.toml", WORKSPACE),
        ("tools/verify/Cargo.toml", TOOL),
        ("tools/verify/src/main.rs", MAIN),
        ("../the counter/Cargo.toml", COUNTER),
        ("../the counter/src/lib.rs", LIBRARY),
        ("../the counter/src/actor.rs", &format!("\u{feff}{}", ACTOR.replace('\n', "\r\n"))),
    ] {
        project.write(file, &text.replace("CHECKOUT", &checkout().to_string_lossy()));
    }
    project
}

#[test]
fn a_path_dependency_is_mutated_and_no_file_changes() {
    let project = project();
    assert_eq!(project.run("run -- check").code, Some(0));
    let all = project.root.parent().expect("the temporary directory");
    let snapshot = || Vec::from_iter(files(all).into_iter().map(|file| (read(&all.join(&file)), file)));
    let before = snapshot();

    let ran = project.run("run -- mutants --generated");
    let survivor = "counter/actor.rs: Counter::on_timeout: leave out out.cancel_timer(())";
    let expected = [
        &format!("../the counter/src/actor.rs:24:9: MISSED\n    {survivor}\n"),
        "actor.rs:25:12: counted in one: 5 states, expected 4\n",
        "actor.rs:25:12: counted in one: the search exceeded its limits\n",
        "counter: 9 mutants: 5 caught, 2 counted, 1 missed, 1 unviable\n",
    ];
    assert!(ran.code == Some(1) && expected.iter().all(|part| ran.output.contains(part)), "{ran:#?}");
    assert_eq!(snapshot(), before);

    let counted = ["next <= 3", "true"]
        .map(|with| format!("counter/actor.rs: Counter::on_timeout: replace next < 3 with {with}"));
    let open = counted.map(|name| format!("{name}\r\n    Open: an invariant that bounds the count.\r\n")).concat();
    project
        .write("tools/verify/harmless.txt", &format!("{survivor}\r\n    A timer that has fired is not set.\r\n{open}"));
    let shards = ["1/2", "2/2"].map(|shard| project.run(&format!("run -- mutants --generated --json --shard {shard}")));
    assert!(shards.iter().all(|ran| ran.code == Some(0)), "{shards:#?}");
    fs::write(project.root.join("all.json"), shards.map(|ran| ran.output).concat()).expect("a file");
    let joined = project.run("run -- join all.json");
    assert_eq!((joined.code, joined.output.lines().count()), (Some(0), 9), "{joined:#?}");

    // The list's entries are for another file, so they are not stale. The property in this file is not mutated.
    let ran = project.run("run -- mutants --generated tools/verify/src/main.rs");
    assert_eq!((ran.code, ran.output.as_str()), (Some(0), "counter: 1 mutant: 1 tested\n"), "{ran:#?}");

    // Without the test, the mutant survives, unless its earlier result is reused.
    project.write("tools/verify/src/main.rs", &MAIN.replace("#[test]", "#[allow(dead_code)]"));
    for (flag, code, outcome) in [("--iterate", 0, "1 tested\n"), ("", 1, "1 missed\n")] {
        let ran = project.run(format!("run -- mutants --generated tools/verify/src/main.rs {flag}").trim_end());
        assert!(ran.code == Some(code) && ran.output.ends_with(outcome), "{ran:#?}");
    }

    for (arguments, cause) in
        [("src/none.rs", "unknown algorithm, file or module"), ("main.rs --max-states 2", "no system")]
    {
        let ran = project.run(&format!("run -- mutants --generated {arguments}"));
        assert!(ran.code == Some(2) && ran.errors.contains(cause), "{ran:#?}");
    }
}
