//! Parses the text of a state, as the library writes it, into processes, history and faults.

/// The length at which the library breaks lines, and the indentation of the rest in a state and in a step.
const WIDTH: usize = 96;
const IN_A_STATE: usize = 11;
const IN_A_STEP: usize = 4;

/// The parts of a state, without the messages in flight: a [trace](synod::system::Trace) has them with more detail.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct State {
    /// The processes, by id.
    pub processes: Vec<Process>,
    /// The history that the observer keeps.
    pub history: Option<String>,
    /// The faults so far.
    pub faults: Option<String>,
}

/// A process.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Process {
    /// "up", "down", ….
    pub standing: String,
    /// The parts with their names: "state", "stored", "timers", ….
    pub parts: Vec<(&'static str, String)>,
}

impl Process {
    /// The part with this name.
    pub fn part(&self, name: &str) -> Option<&str> {
        self.parts.iter().find(|(known, _)| *known == name).map(|(_, text)| text.as_str())
    }
}

impl State {
    /// Parses the text of a state.
    pub fn of(text: &str) -> Self {
        let mut state = State::default();
        for line in unbroken(text, IN_A_STATE) {
            if let Some(process) = process(&line) {
                state.processes.push(process);
            } else if let Some(text) = line.strip_prefix("history") {
                state.history = Some(text.trim_start().to_string());
            } else if let Some(text) = line.strip_prefix("faults") {
                state.faults = Some(text.trim_start().to_string());
            } else if let Some((process, (name, text))) = state.processes.last_mut().zip(besides(&line)) {
                process.parts.push((name, text.to_string()));
            }
        }
        state
    }
}

/// Parses the first line of a process: "p0 up", and its state.
fn process(line: &str) -> Option<Process> {
    let (id, rest) = line.split_once(' ')?;
    id.strip_prefix('p')?.parse::<usize>().ok()?;
    let (standing, state) = rest.split_once(' ').unwrap_or((rest, ""));
    let state = Some(state.trim_start()).filter(|state| !state.is_empty());
    let parts = state.map(|state| ("state", state.to_string())).into_iter().collect();
    Some(Process { standing: standing.to_string(), parts })
}

/// Parses a further line of a process.
fn besides(line: &str) -> Option<(&'static str, &str)> {
    let line = line.strip_prefix("  ")?;
    let named = |name: &'static str| Some((name, line.strip_prefix(name)?.trim_start()));
    ["stored", "timers", "choices", "waits"].into_iter().find_map(named)
}

/// The text of a step on one line.
pub fn step(text: &str) -> String {
    unbroken(text, IN_A_STEP).concat()
}

/// The lines of a text before they were broken. Lines with this indentation belong to the line before.
fn unbroken(text: &str, indent: usize) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    let mut is_cut = false;
    for line in text.lines() {
        let goes_on = line.get(..indent).is_some_and(|start| start.trim().is_empty());
        match lines.last_mut().filter(|_| goes_on) {
            Some(before) => {
                before.push_str(if is_cut { "" } else { " " });
                before.push_str(&line[indent..]);
            }
            None => lines.push(line.to_string()),
        }
        // A line is broken inside a word only if the word fills it.
        let room = line.get(indent..).unwrap_or_default();
        is_cut = line.chars().count() == WIDTH && !room.contains(' ');
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples;
    use synod::stateright::Model;

    #[test]
    fn a_state_is_parsed_into_its_parts() {
        let text = "\
p0 up      State { broadcast: 1,
           delivered: {} }
  stored   7
  waits    for the response to its last request
p1 stopped
p2 Byzantine
in flight  p0 → p1  Message { history: 1 }
           p0 → p2  Message { history: 1 }
history    [1, 2]
faults     1 stop, 1 corruption";
        let state = State::of(text);
        let standings: Vec<&str> = state.processes.iter().map(|process| process.standing.as_str()).collect();
        assert_eq!(standings, ["up", "stopped", "Byzantine"]);
        assert_eq!(state.processes[0].part("state"), Some("State { broadcast: 1, delivered: {} }"));
        assert_eq!(state.processes[0].part("stored"), Some("7"));
        assert_eq!((state.processes[0].parts.len(), state.processes[1].parts.len()), (3, 0));
        assert_eq!(state.history.as_deref(), Some("[1, 2]"));
        assert_eq!(state.faults.as_deref(), Some("1 stop, 1 corruption"));
    }

    #[test]
    fn the_library_s_own_states_are_read() {
        let algorithms = samples::algorithms();
        let system = &algorithms[0].systems[0].system;
        let state = State::of(&format!("{:?}", system.init_states()[0]));
        assert_eq!((state.processes.len(), state.history.as_deref()), (2, Some("0")));
    }

    #[test]
    fn wrapped_lines_are_rejoined() {
        assert_eq!(step("deliver: p0 → p1  Message {\n    sender: p0 }"), "deliver: p0 → p1  Message { sender: p0 }");
        let (start, end) = ("x".repeat(WIDTH - IN_A_STEP), "yz");
        assert_eq!(step(&format!("choose:\n    {start}\n    {end}")), format!("choose: {start}{end}"));
    }
}
