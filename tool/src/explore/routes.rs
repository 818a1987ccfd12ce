//! Requests and responses, apart from how they travel.

use super::layout;
use crate::exit::Refusal;
use maud::Markup;
use serde::Serialize;
use std::time::Duration;

/// The time for which an answer waits for the search that it has started. Most searches take less.
pub const TIMEOUT: Duration = Duration::from_millis(700);

#[derive(Serialize)]
pub struct Response {
    pub status: u16,
    pub content_type: &'static str,
    /// The target of a redirect.
    pub location: Option<String>,
    pub body: String,
}

/// An answer, or the reason why there is nothing at an address.
pub type Answer = Result<Response, Refusal>;

pub trait Routes: Send + Sync {
    fn get(&self, path: &[&str], query: &str) -> Answer;
    fn post(&self, path: &[&str], query: &str) -> Answer;

    fn answer(&self, method: &str, address: &str) -> Response {
        let (path, query) = address.split_once('?').unwrap_or((address, ""));
        let path: Vec<&str> = path.trim_matches('/').split('/').collect();
        let answer = match method {
            "GET" | "HEAD" if path == ["page.css"] => Ok(content("text/css", layout::STYLE)),
            "GET" | "HEAD" if path == ["page.js"] => Ok(content("text/javascript", layout::SCRIPT)),
            "GET" | "HEAD" => self.get(&path, query),
            "POST" => self.post(&path, query),
            _ => return plain(405, "method not allowed: use GET or POST\n"),
        };
        answer.unwrap_or_else(|Refusal(why)| Response { status: 404, ..html(&layout::refusal(&why)) })
    }
}

pub fn numbers(places: &[&str]) -> Result<Vec<usize>, Refusal> {
    let number = |place: &&str| place.parse().map_err(|_| Refusal(format!("step index \"{place}\" is not a number")));
    places.iter().map(number).collect()
}

pub fn parameter<'a>(query: &'a str, name: &str) -> Option<&'a str> {
    query.split('&').find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='))
}

/// The number with this name in a query.
pub fn asked(query: &str, name: &str) -> Result<Option<usize>, Refusal> {
    let number = |text: &str| text.parse().map_err(|_| Refusal(format!("parameter \"{name}\" must be a number")));
    parameter(query, name).map(number).transpose()
}

pub fn content(content_type: &'static str, body: &str) -> Response {
    Response { status: 200, content_type, location: None, body: body.to_string() }
}

pub fn plain(status: u16, text: &str) -> Response {
    Response { status, ..content("text/plain; charset=utf-8", text) }
}

pub fn html(page: &Markup) -> Response {
    content("text/html; charset=utf-8", &page.0)
}

pub fn json(value: &impl Serialize) -> Response {
    content("application/json", &serde_json::to_string(value).expect("strings, numbers and lists are valid JSON"))
}

pub fn redirect(address: String) -> Response {
    Response { location: Some(address), ..plain(303, "") }
}
