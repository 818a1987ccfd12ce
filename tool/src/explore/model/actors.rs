//! Recognizes the states and actions of an `ActorModel` in their `Debug` output. Unlike a bound on the model's type,
//! this also covers the models that wrap one.

use crate::explore::frames::Process;
use crate::explore::labels::lines;
use synod::system::structure::Value;

/// A sender, a receiver and a message.
pub type Envelope<'a> = (usize, usize, &'a str);

pub struct State<'a> {
    pub processes: Vec<Process<'static>>,
    pub network: Vec<Envelope<'a>>,
    pub is_duplicating: bool,
    pub history: Vec<String>,
}

pub struct Action<'a> {
    pub kind: &'static str,
    pub process: Option<usize>,
    pub envelope: Option<Envelope<'a>>,
    /// The message, timer or value.
    pub subject: &'a str,
}

fn field<'v, 'a>(value: &'v Value<'a>, name: &str) -> Option<&'v Value<'a>> {
    value.parts.iter().find(|part| part.label == Some(name)).map(|part| &part.value)
}

fn item<'v, 'a>(value: &'v Value<'a>, index: usize) -> Option<&'v Value<'a>> {
    value.parts.get(index).map(|part| &part.value)
}

fn id(value: &Value<'_>) -> Option<usize> {
    value.text.strip_prefix('p')?.parse().ok()
}

fn envelope<'a>(value: &Value<'a>) -> Option<Envelope<'a>> {
    Some((id(field(value, "src")?)?, id(field(value, "dst")?)?, field(value, "msg")?.text))
}

pub fn state<'a>(value: &Value<'a>) -> Option<State<'a>> {
    let (network, mut history) = (field(value, "network").filter(|_| value.head == "ActorModelState")?, Vec::new());
    let count = field(value, "actor_states")?.parts.len();
    let processes = (0..count).map(|index| process(value, index)).collect::<Option<_>>()?;
    field(value, "history").filter(|it| it.text != "()").into_iter().for_each(|it| lines("history", it, &mut history));
    Some(State {
        processes,
        network: in_flight(network)?,
        is_duplicating: network.head == "UnorderedDuplicating",
        history,
    })
}

fn process(state: &Value<'_>, index: usize) -> Option<Process<'static>> {
    let own = |name| item(field(state, name)?, index);
    let status = if own("crashed")?.text == "true" { "down" } else { "up" };
    let mut process = Process { status, picture: None, results: Vec::new(), lines: Vec::new() };
    lines("state", own("actor_states")?, &mut process.lines);
    for (label, name) in [("stored", "storages"), ("timers", "timers_set"), ("choices", "random_choices")] {
        let value = item(own(name)?, 0).filter(|value| value.text != "{}");
        value.into_iter().for_each(|value| lines(label, value, &mut process.lines));
    }
    Some(process)
}

fn in_flight<'a>(network: &Value<'a>) -> Option<Vec<Envelope<'a>>> {
    let mut all = Vec::new();
    for part in &item(network, 0)?.parts {
        match part.label.map(Value::of) {
            None => all.push(envelope(&part.value)?),
            Some(ends) if network.head == "Ordered" => {
                let (from, to) = (id(item(&ends, 0)?)?, id(item(&ends, 1)?)?);
                all.extend(part.value.parts.iter().map(|message| (from, to, message.value.text)));
            }
            Some(key) => all.extend(std::iter::repeat_n(envelope(&key)?, part.value.text.parse().ok()?)),
        }
    }
    if network.head != "Ordered" {
        all.sort();
    }
    Some(all)
}

pub fn action(text: &str) -> Option<Action<'_>> {
    let value = Value::of(text);
    let (kind, envelope, subject) = match value.head {
        "Deliver" => ("deliver", Some(envelope(&value)?), ""),
        "Drop" => ("lose", Some(envelope(item(&value, 0)?)?), ""),
        "Timeout" => ("timeout", None, item(&value, 1)?.text),
        "SelectRandom" => ("choose", None, field(&value, "random")?.text),
        "Crash" => ("crash", None, "crash"),
        "Recover" => ("recover", None, "recover"),
        _ => return None,
    };
    Some(match envelope {
        Some((_, to, subject)) => Action { kind, process: Some(to), envelope, subject },
        None => Action { kind, process: Some(id(item(&value, 0)?)?), envelope, subject },
    })
}
