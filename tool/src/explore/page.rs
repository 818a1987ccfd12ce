//! The page of a run: a fixed skeleton, and the data that the script fills it with.

use super::frames::Frame;
use super::layout::{self, Origin};
use super::searches::properties;
use super::status::Status;
use maud::{Markup, PreEscaped, html};
use serde::Serialize;
use synod::system::Kind;
use synod_testkit::run::{Move, Playground, Run};
use synod_testkit::view;

#[derive(Serialize)]
pub struct Page<'a> {
    title: &'a str,
    about: &'a str,
    /// The address of the index page, if there is one.
    pub home: Option<&'a str>,
    path: Vec<Move>,
    /// The number of steps after which the first state is shown.
    pub at: usize,
    /// The last states of the run.
    frames: Vec<Frame<'a>>,
    properties: Vec<(&'static str, String)>,
    pub assumptions: Vec<String>,
    pub initial_states: usize,
    /// The path of a lesson, and the narration of each of its states.
    pub lesson: Option<(Vec<Move>, &'a [&'static str])>,
    /// The text and the address of each of a lesson's links.
    pub links: Vec<(String, String)>,
    playback: Playback,
    /// What the whole run shows.
    pub banner: String,
    pub live: Option<Live<'a>>,
}

/// What the script needs of a [`Playground`].
#[derive(Default, Serialize)]
struct Playback {
    examples: &'static [(&'static str, &'static str)],
    background: &'static [&'static str],
}

/// What a page needs to ask the server for other steps, sizes and systems.
#[derive(Serialize)]
pub struct Live<'a> {
    /// `NAME/SYSTEM` or `lessons/NAME`.
    pub name: &'a str,
    /// The name, value, minimum and maximum of each parameter.
    pub parameters: Vec<(&'static str, usize, usize, usize)>,
    pub system: &'a str,
    pub siblings: &'a [&'static str],
    /// `None` for a lesson or a playground.
    pub status: Option<Status>,
}

impl<'a> Page<'a> {
    /// Creates a page that needs no server, and starts at the initial state.
    pub fn new(title: &'a str, about: &'a str, run: &'a Run) -> Self {
        Self::since(title, about, run, 0)
    }

    /// Creates a page that must request the states before the one after `first` steps.
    pub fn since(title: &'a str, about: &'a str, run: &'a Run, first: usize) -> Self {
        let system = run.last().cursor.system();
        let frames = Frame::since(run, first, false);
        let Playground { examples, background, .. } = view::playground(system).copied().unwrap_or_default();
        Page {
            assumptions: system.assumptions(),
            playback: Playback { examples, background },
            ..Self::of_frames(title, about, run.moves(), frames, &properties(system))
        }
    }

    pub fn of_frames(
        title: &'a str,
        about: &'a str,
        path: Vec<Move>,
        frames: Vec<Frame<'a>>,
        properties: &[(&'static str, Kind)],
    ) -> Self {
        Page {
            title,
            about,
            home: None,
            path,
            at: 0,
            frames,
            properties: properties.iter().map(|(name, kind)| (*name, kind.to_string())).collect(),
            assumptions: Vec::new(),
            initial_states: 1,
            lesson: None,
            links: Vec::new(),
            playback: Playback::default(),
            banner: String::new(),
            live: None,
        }
    }

    pub fn html(&self) -> Markup {
        // In JSON, `<` occurs only in strings. Without it, no text can end the script element.
        let data = serde_json::to_string(self).expect("a page has no maps").replace('<', "\\u003c");
        let content = html! {
            (PreEscaped(include_str!("assets/run.html")))
            script id="data" type="application/json" { (PreEscaped(data)) }
        };
        let origin = if self.live.is_some() { Origin::Server } else { Origin::File };
        layout::page(origin, &format!("{} – Synod Explorer", self.title), &content)
    }
}

/// Describes a shortest run that decides a property.
pub fn banner((name, kind): (&str, Kind), continuation: Option<&str>) -> String {
    let verb = if kind == Kind::Sometimes { "reaches" } else { "violates" };
    format!("A shortest run that {verb} “{name}”{}.", continuation.map_or(String::new(), |text| format!("; {text}")))
}
