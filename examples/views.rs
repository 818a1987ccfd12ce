//! A view and a lesson. Run it with the argument `explore`, or with `trace lessons/relay`.

use std::process::ExitCode;
use synod::broadcast::eager::Eager;
use synod_problems::broadcast::{script, system};
use synod_tool::view::{Field, Picture, Process};
use synod_tool::{Algorithm, Lesson, Tool};

fn view(process: &Process<'_>) -> Picture {
    Picture::new(if process.id() == 0 { "sender" } else { "receiver" }).row("delivered", process.get("delivered"))
}

fn label(value: Field<'_>) -> Option<String> {
    (value.name() == "Message").then(|| format!("{} from {}", value.get("payload"), value.get("sender")))
}

const LESSONS: &[Lesson] = &[Lesson::new("relay", "A message outlives its sender", "flood/three").cues(&[
    ("deliver p0 → p1 => sends * p2", "p1 relays the message."),
    ("stop p0", "The sender crashes."),
    ("deliver p1 → p2 => indicates Deliver", "p2 still delivers the message."),
])];

fn algorithms() -> [Algorithm; 1] {
    let three = script(system(vec![Eager::new(3); 3]).crash_stop(1), 0, [7]);
    [Algorithm::new("flood").system("three", three).view(view).labels(label)]
}

fn main() -> ExitCode {
    Tool::new(algorithms).lessons(LESSONS).run()
}
