//! The pages that a course adds to the Explorer. They are compiled with the course, which checking does not need.

use super::frames::Frame;
use super::layout::{self, Origin};
use super::routes::{Response, content, html};
use crate::exit::Refusal;
use maud::PreEscaped;
use serde::Serialize;
use synod_testkit::Algorithm;
use synod_testkit::run::Run;

/// A course's own routes, and its parts of the index.
pub trait Pages: Send + Sync {
    /// Returns the HTML below the heading of the index.
    fn introduction(&self) -> String;

    /// Returns the HTML that follows the lessons in the index.
    fn sections(&self) -> String;

    /// Answers a GET request, or returns `None` if the path is not one of the course's.
    fn get(&self, algorithms: &[Algorithm], path: &[&str]) -> Option<Result<Content, Refusal>>;
}

/// The answer to a request.
pub struct Content(Response);

impl Content {
    /// Creates a page with the Explorer's styles and script. `body` is HTML.
    pub fn page(title: &str, body: String) -> Self {
        Content(html(&layout::page(Origin::Server, &format!("{title} – Synod Explorer"), &PreEscaped(body))))
    }

    /// Creates an answer of another type, such as `application/json`.
    pub fn of_type(content_type: &'static str, body: &str) -> Self {
        Content(content(content_type, body))
    }

    pub(super) fn into_response(self) -> Response {
        self.0
    }
}

/// Returns the states of a run as the Explorer's script draws them. The last one lists the steps that can follow.
pub fn frames(run: &Run) -> impl Serialize {
    Frame::since(run, 0, true)
}
