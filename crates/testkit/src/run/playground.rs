//! Playgrounds: systems without scripts, whose requests a user types.

use std::fmt::{self, Debug, Formatter};
use std::time::Duration;

/// An indication that starts with this text rejects a line, and says why.
pub const HINT: &str = "hint: ";

/// The settings of a playground. Its actor takes [`Input`], and each of its indications prints as a sentence.
#[derive(Clone, Copy, Default)]
#[non_exhaustive]
pub struct Playground {
    /// The least delay of a message.
    pub latency: Duration,
    /// Whether a message waits for an unreachable receiver, as on reliable links. Otherwise it is lost.
    pub has_reliable_links: bool,
    /// Whether a process gets [`Input::Time`] before each of its steps.
    pub has_clocks: bool,
    /// Examples of requests, each with its meaning.
    pub examples: &'static [(&'static str, &'static str)],
    /// The line that makes a process Byzantine.
    pub corruption: Option<&'static str>,
    /// The beginnings of the labels of periodic messages and timers, which are drawn less prominently.
    pub background: &'static [&'static str],
}

impl Playground {
    pub const fn new(latency_ms: u64, examples: &'static [(&'static str, &'static str)]) -> Self {
        let latency = Duration::from_millis(latency_ms);
        Self { latency, has_reliable_links: false, has_clocks: false, examples, corruption: None, background: &[] }
    }

    pub const fn reliable_links(self) -> Self {
        Self { has_reliable_links: true, ..self }
    }

    pub const fn clocks(self) -> Self {
        Self { has_clocks: true, ..self }
    }

    pub const fn corruption(self, line: &'static str) -> Self {
        Self { corruption: Some(line), ..self }
    }

    pub const fn background(self, background: &'static [&'static str]) -> Self {
        Self { background, ..self }
    }
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Input {
    /// The simulated time. It must cause no output.
    Time(Duration),
    Line(String),
}

impl Debug for Input {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Input::Time(now) => now.fmt(f),
            Input::Line(line) => f.write_str(line),
        }
    }
}
