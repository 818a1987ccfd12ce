//! Parses the header of a mutant's diff, which describes the mutant.
//!
//! ```text
//! A process delivers a message without waiting: eager broadcast.
//!
//! System: two_senders
//! Violates: uniform agreement
//! Steps: 4, the last is deliver at p1
//! Refused: request, Broadcast
//!
//! --- src/broadcast/uniform.rs
//! ```
//!
//! `System` names one of the algorithm's systems, and `Violates` names the first property to be violated. `Refused` is
//! present if the specification also rejects the mutant; it gives the first rejected step and the action that comes
//! closest to allowing it. `Instance` names the TLC run of the conformance instance that rejects it, if that is not the
//! first. `Source: NAME` reuses the diff of another mutant, to check it in another system; a diff of the mutant's own
//! is then optional, and is applied second.
//!
//! A search ends at the first violation, which can hide others. `Also violates` names further properties of the same
//! system, separated by semicolons. A search for each of them alone must find a counterexample.

/// The header of a mutant's diff.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Head<'a> {
    /// A one-sentence description of the bug.
    pub about: &'a str,
    /// The system in which the mutant runs.
    pub system: &'a str,
    /// The first property to be violated.
    pub property: &'a str,
    /// The length of the shortest counterexample.
    pub steps: usize,
    /// The kind of the counterexample's last step, and the process that takes it.
    pub last: (&'a str, Option<usize>),
    /// The further properties that are violated, separated by semicolons. See [`Head::further_properties`].
    pub also_violates: Option<&'a str>,
    /// The step that the specification rejects, and the action that comes closest to allowing it.
    pub refused: Option<(&'a str, &'a str)>,
    /// The TLC run of the conformance instance that rejects the mutant. By default, the first instance does.
    pub instance: Option<&'a str>,
    /// The mutant whose diff this one reuses.
    pub source: Option<&'a str>,
}

impl<'a> Head<'a> {
    /// Parses the text before the diff, or the whole text if there is no diff.
    ///
    /// # Errors
    ///
    /// Returns a message that names the missing or malformed line.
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
            property: wanted("Violates")?,
            steps: count.parse().map_err(|_| unreadable())?,
            last,
            also_violates: entry("Also violates"),
            refused: entry("Refused").map(|refused| refused.split_once(", ").unwrap_or((refused, ""))),
            instance: entry("Instance"),
            source: entry("Source"),
        })
    }

    /// Returns the properties that the mutant violates besides the first one.
    #[allow(dead_code, reason = "build.rs includes this file, and does not need the properties")]
    pub fn further_properties(&self) -> impl Iterator<Item = &'a str> + use<'a> {
        self.also_violates.into_iter().flat_map(|names| names.split("; "))
    }
}
