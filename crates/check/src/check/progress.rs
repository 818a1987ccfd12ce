//! Progress messages of a long search on standard error, with hints on unbounded values and build settings.
//!
//! A caller that passes a [`Progress`](super::Progress) shows the progress itself, and gets only the hint on build
//! settings.

use super::Options;
use super::growth::{Growth, growth};
use super::source::{Part, Source};
use std::fmt::Write as _;
use std::io::{self, IsTerminal, Write as _};
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::time::Duration;

/// The seconds after which a search prints the hint on build settings.
const WAITING: u64 = 2;
/// The seconds after which a search first reports its progress.
const LONG: u64 = 10;
/// The factor by which the elapsed time must grow before the next report.
const RARELY: u64 = 3;
/// The number of equal messages in flight that is worth a remark.
const MANY_COPIES: usize = 6;
/// The number of characters that are shown of a value.
const SHOWN: usize = 200;

const UNOPTIMIZED_CHECKER: &str = "\
synod: this search is about ten times slower than necessary, because synod-check is compiled without optimization.
Add this to your workspace's Cargo.toml:

[profile.dev.package.synod-check]
opt-level = 3
debug = false
incremental = false

";

const DEV_BUILD: &str = "synod: this is a dev build; with --release, optimized properties make long searches faster
";

/// Reports the progress of one search.
pub(super) struct Reporter {
    /// The seconds after which the next remark on the progress is due; `u64::MAX` where the caller shows it.
    due: AtomicU64,
    /// The largest number of equal messages in flight in one state.
    copies: AtomicUsize,
    ignores_growth: AtomicBool,
}

impl Reporter {
    pub fn new(options: &Options) -> Self {
        let due = if options.progress.is_some() { u64::MAX } else { LONG };
        Reporter { due: AtomicU64::new(due), copies: AtomicUsize::new(0), ignores_growth: AtomicBool::new(false) }
    }

    /// Turns off the hint on unbounded values. Steady growth suggests an infinite system only in breadth-first order:
    /// along a random walk, values grow in a finite system too.
    pub fn ignore_growth(&self) {
        self.ignores_growth.store(true, Ordering::Relaxed);
    }

    /// Records the largest number of copies of a message in flight. Equal messages must be adjacent.
    pub fn notice(&self, network: &[u32]) {
        let copies = network.chunk_by(|one, other| one == other).map(<[u32]>::len).max();
        self.copies.fetch_max(copies.unwrap_or(0), Ordering::Relaxed);
    }

    /// Prints the messages that are due.
    pub fn look(&self, source: &dyn Source, elapsed: Duration, states: usize, depth: usize) {
        static SAID: AtomicBool = AtomicBool::new(false);
        let seconds = elapsed.as_secs();
        if let Some(hint) = build_hint(cfg!(unoptimized), cfg!(dev_build), seconds)
            && !SAID.swap(true, Ordering::Relaxed)
        {
            // The caller's progress bar may be on the current line.
            say(if io::stderr().is_terminal() { "\r\x1b[K" } else { "" });
            say(hint);
        }
        if self.is_due(seconds) {
            say(&self.remark(source, seconds, states, depth));
        }
    }

    /// Prints the progress of a stateright model's search, if it is due. That search is compiled with the model, so the
    /// hints on this crate's build settings do not apply.
    pub fn report_model(&self, elapsed: Duration, states: u64, depth: usize) {
        if self.is_due(elapsed.as_secs()) {
            say(&status(elapsed.as_secs(), states, depth));
            say("  if the model is infinite, limit it with `within_boundary`, or the search with `.max_steps(…)`\n");
            say(if cfg!(dev_build) { "  this is a dev build; --release is faster\n" } else { "" });
        }
    }

    /// Returns whether a progress report is due, and schedules the next one.
    fn is_due(&self, seconds: u64) -> bool {
        let due = self.due.load(Ordering::Relaxed);
        let next = seconds.saturating_mul(RARELY);
        seconds >= due && self.due.compare_exchange(due, next, Ordering::Relaxed, Ordering::Relaxed).is_ok()
    }

    fn remark(&self, source: &dyn Source, seconds: u64, states: usize, depth: usize) -> String {
        let mut text = status(seconds, states as u64, depth);
        if !self.ignores_growth.load(Ordering::Relaxed)
            && let Some(what) = self.growing(source)
        {
            let _ = writeln!(
                text,
                "  {what}\n  if this is unbounded, limit it with {}, or check only short runs with `.max_steps(…)`",
                source.bounds()
            );
        }
        text
    }

    /// Returns what grows, in words, if anything does.
    fn growing(&self, source: &dyn Source) -> Option<String> {
        let parts = [Part::Process, Part::Message, Part::History].into_iter().zip(source.sizes());
        let in_values = |(part, values): (Part, usize)| {
            let what = match growth(values, |number| source.shown(part, number))? {
                Growth::Number(word) if !word.is_empty() => format!("`{word}` keeps growing"),
                Growth::Number(_) => "a number keeps growing".to_string(),
                Growth::Length => "a value keeps getting longer".to_string(),
            };
            let place = match part {
                Part::Process => "process states",
                Part::Message => "messages",
                Part::History => "histories",
            };
            let newest = source.shown(part, u32::try_from(values - 1).ok()?);
            let end = newest.char_indices().nth(SHOWN).map(|(end, _)| end);
            let newest = end.map_or(newest.clone(), |end| format!("{} …", &newest[..end]));
            Some(format!("in {place}, {what}: {newest}"))
        };
        parts.filter_map(in_values).next().or_else(|| {
            let copies = self.copies.load(Ordering::Relaxed);
            (copies >= MANY_COPIES).then(|| format!("{copies} identical messages are in flight at the same time"))
        })
    }
}

fn status(seconds: u64, states: u64, depth: usize) -> String {
    format!("synod: still searching after {seconds} s: {states} states found, depth {depth}\n")
}

/// Returns the advice for a search that has run for `seconds`, if another build would be faster.
fn build_hint(is_unoptimized: bool, is_dev_build: bool, seconds: u64) -> Option<&'static str> {
    if is_unoptimized {
        (seconds >= WAITING).then_some(UNOPTIMIZED_CHECKER)
    } else {
        (is_dev_build && seconds >= LONG).then_some(DEV_BUILD)
    }
}

/// Bypasses the output capture of `cargo test`, which holds back `eprintln!` until the test has ended.
fn say(text: &str) {
    let _ = io::stderr().write_all(text.as_bytes());
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::check::common::Common;
    use crate::check::pools::Pools;
    use crate::check::selection::{Scope, Selection};
    use crate::event::{Emit, Event};
    use crate::system::{Network, System};
    use stateright::actor::{Actor, Id, Out};
    use std::borrow::Cow;

    /// Counts its timer, or sends the same message each time that it fires.
    #[derive(Clone)]
    struct Ticking {
        counts: bool,
    }

    impl Actor for Ticking {
        type Msg = Event<(), (), &'static str>;
        type State = u32;
        type Storage = ();
        type Timer = ();
        type Random = ();

        fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) -> u32 {
            out.set_timer((), Duration::ZERO..Duration::ZERO);
            0
        }

        fn on_msg(&self, _: Id, _: &mut Cow<u32>, _: Id, _: Self::Msg, _: &mut Out<Self>) {}

        fn on_timeout(&self, _: Id, ticks: &mut Cow<u32>, (): &(), out: &mut Out<Self>) {
            out.set_timer((), Duration::ZERO..Duration::ZERO);
            if self.counts {
                *ticks.to_mut() += 1;
            } else {
                out.wire(Id::from(1), "tick");
            }
        }
    }

    fn all_properties(common: &Common<'_>) -> Selection {
        Selection::apply(&Scope::default(), &mut common.source.conditions())
    }

    fn remark(system: &System<Ticking>) -> String {
        let options = Options::default().max_steps(200);
        let source = Pools::new(system.clone().without_reduction().erased());
        crate::check::treatment::prepare_search(&source);
        let common = Common::new(&source, &options, 1);
        common.explore(&all_properties(&common));
        common.reporter.remark(&source, 10, 201, 201)
    }

    #[test]
    fn unbounded_growth_is_reported() {
        let counting = remark(&System::new([Ticking { counts: true }]));
        let (line, why) = counting.split_once('\n').expect("several lines");
        assert_eq!(line, "synod: still searching after 10 s: 201 states found, depth 201");
        assert!(why.starts_with("  in process states, a number keeps growing: 201\n"), "{why}");
        assert!(why.contains("`.firings(…)`") && why.contains("`.max_steps(…)`"), "{why}");
        let sending = System::new(vec![Ticking { counts: false }; 2]);
        assert!(remark(&sending).contains(" identical messages are in flight"), "{}", remark(&sending));
        assert_eq!(remark(&sending.network(Network::unordered().copies(2))).lines().count(), 1);
    }

    #[test]
    fn random_walks_do_not_warn_of_growth() {
        let (system, options) = (System::new([Ticking { counts: true }]).firings(200), Options::default());
        let source = Pools::new(system.erased());
        let common = Common::new(&source, &options, 1);
        crate::check::walk::walk(
            &common,
            &all_properties(&common),
            crate::check::Walks { seed: 0, count: 1, steps: 1000 },
        );
        assert!(common.reporter.growing(&source).is_some(), "the counter grows along the walk");
        assert_eq!(common.reporter.remark(&source, 10, 201, 201).lines().count(), 1);
    }

    #[test]
    fn reports_back_off_and_are_disabled_if_the_caller_shows_progress() {
        let reporter = Reporter::new(&Options::default());
        let spoken: Vec<u64> = (0..1000).filter(|seconds| reporter.is_due(*seconds)).collect();
        assert_eq!(spoken, [10, 30, 90, 270, 810]);
        let shown = Reporter::new(&Options { progress: Some(Default::default()), ..Options::default() });
        assert!(!(0..1000).any(|seconds| shown.is_due(seconds)));
    }

    #[test]
    fn a_slow_search_names_the_build_setting_that_helps() {
        assert!(build_hint(true, true, WAITING).unwrap().contains("\n[profile.dev.package.synod-check]\n"));
        assert!(build_hint(false, true, LONG).unwrap().contains("--release"));
        let silent = [build_hint(true, true, 1), build_hint(false, true, WAITING), build_hint(false, false, 1000)];
        assert_eq!(silent, [None; 3]);
    }
}
