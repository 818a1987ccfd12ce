//! What the head of a diff says of the known-wrong variant that the diff makes.
//!
//! ```text
//! A process delivers a message without waiting: eager broadcast.
//!
//! System: two_senders
//! Falls: uniform agreement
//! Steps: 4, the last is deliver at p1
//! Refused: request, Broadcast
//!
//! --- src/broadcast/uniform.rs
//! ```
//!
//! The system is one of the algorithm's own, and `Falls` names the property that is violated first. `Refused` stands
//! where the specification refuses the variant too: the first step that is refused, and the action that comes closest
//! to it. `Source: NAME` in place of a diff takes that of another variant, for what falls in another system.

/// What the head says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Head<'a> {
    /// What is wrong, in a sentence.
    pub about: &'a str,
    /// The system that the variant alters.
    pub system: &'a str,
    /// The property that falls first.
    pub property: &'a str,
    /// The length of the shortest run that violates it.
    pub steps: usize,
    /// What the last step of that run is, and the process that takes it.
    pub last: (&'a str, Option<usize>),
    /// The step that the specification refuses, and the action that comes closest.
    pub refused: Option<(&'a str, &'a str)>,
    /// The variant whose diff this one shares.
    pub source: Option<&'a str>,
}

impl<'a> Head<'a> {
    /// Reads what stands before the diff, or the whole text where there is none.
    ///
    /// # Errors
    ///
    /// What is missing or cannot be read.
    pub fn read(text: &'a str) -> Result<Self, String> {
        let head = text.split("\n--- ").next().unwrap_or(text);
        let entry = |name: &str| {
            let entries = head.lines().filter_map(|line| line.split_once(": "));
            entries.clone().find(|(key, _)| *key == name).map(|(_, value)| value.trim())
        };
        let wanted = |name: &str| entry(name).ok_or_else(|| format!("the head has no line \"{name}: …\""));
        let steps = wanted("Steps")?;
        let unreadable = || format!("\"Steps: {steps}\" does not read like \"Steps: 4, the last is deliver at p1\"");
        let (count, last) = steps.split_once(", the last is ").ok_or_else(unreadable)?;
        let last = match last.split_once(" at p") {
            Some((kind, process)) => (kind, Some(process.parse().map_err(|_| unreadable())?)),
            None => (last, None),
        };
        Ok(Head {
            about: head.lines().next().unwrap_or_default(),
            system: wanted("System")?,
            property: wanted("Falls")?,
            steps: count.parse().map_err(|_| unreadable())?,
            last,
            refused: entry("Refused").map(|refused| refused.split_once(", ").unwrap_or((refused, ""))),
            source: entry("Source"),
        })
    }
}
