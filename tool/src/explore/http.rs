//! The Explorer's HTTP server, apart from its routes.

use super::layout;
use crate::exit::Refusal;
use axum::Router;
use axum::extract::{Request, State};
use axum::http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, LOCATION};
use axum::http::{HeaderMap, Method, StatusCode, Uri};
use axum::response::{IntoResponse, Response};
use maud::Markup;
use serde::Serialize;
use std::net::TcpListener;
use std::sync::Arc;
use std::time::Duration;
use tokio::runtime::Builder;
use tokio::task::spawn_blocking;

/// The time for which an answer waits for the search that it has started. Most searches take less.
pub const TIMEOUT: Duration = Duration::from_millis(700);

/// Pages load nothing from other hosts, and run no script but `page.js`.
const POLICY: &str = "default-src 'none'; script-src 'self'; connect-src 'self'; style-src 'self'; img-src data:; \
                      form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

/// An answer, or the reason why there is nothing at an address.
pub type Answer = Result<Response, Refusal>;

pub trait Routes: Send + Sync {
    fn get(&self, path: &[&str], query: &str) -> Answer;
    fn post(&self, path: &[&str], query: &str) -> Answer;

    fn answer(&self, method: &Method, uri: &Uri) -> Response {
        let path: Vec<&str> = uri.path().trim_matches('/').split('/').collect();
        let answer = match *method {
            Method::GET | Method::HEAD if path == ["page.css"] => Ok(asset("text/css", layout::STYLE)),
            Method::GET | Method::HEAD if path == ["page.js"] => Ok(asset("text/javascript", layout::SCRIPT)),
            Method::GET | Method::HEAD => self.get(&path, uri.query().unwrap_or_default()),
            Method::POST => self.post(&path, uri.query().unwrap_or_default()),
            _ => return (StatusCode::METHOD_NOT_ALLOWED, "method not allowed: use GET or POST\n").into_response(),
        };
        answer.unwrap_or_else(|Refusal(why)| (StatusCode::NOT_FOUND, html(&layout::refusal(&why))).into_response())
    }
}

/// Serves until the process ends.
pub fn serve(site: Arc<dyn Routes>, listener: TcpListener) -> Result<(), Refusal> {
    let router = Router::new().fallback(respond).with_state(site);
    let server = async { axum::serve(tokio::net::TcpListener::from_std(listener)?, router).await };
    let served = Builder::new_multi_thread().enable_all().build().and_then(|runtime| runtime.block_on(server));
    served.map_err(|error| Refusal(format!("the server failed: {error}")))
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

pub fn html(page: &Markup) -> Response {
    ([(CONTENT_TYPE, "text/html; charset=utf-8")], page.0.clone()).into_response()
}

pub fn json(value: &impl Serialize) -> Response {
    let text = serde_json::to_string(value).expect("strings, numbers and lists are valid JSON");
    ([(CONTENT_TYPE, "application/json")], text).into_response()
}

fn asset(content_type: &'static str, text: &'static str) -> Response {
    ([(CONTENT_TYPE, content_type)], text).into_response()
}

pub fn redirect(address: String) -> Response {
    (StatusCode::SEE_OTHER, [(LOCATION, address)]).into_response()
}

/// Answers a request on a thread of its own: handlers and properties may take long.
async fn respond(State(site): State<Arc<dyn Routes>>, request: Request) -> Response {
    if is_from_elsewhere(request.method(), request.headers()) {
        return (StatusCode::FORBIDDEN, "cross-site requests other than links are forbidden\n").into_response();
    }
    let (method, uri) = (request.method().clone(), request.uri().clone());
    let answer = spawn_blocking(move || site.answer(&method, &uri)).await;
    let mut answer = answer.unwrap_or_else(|_| {
        (StatusCode::INTERNAL_SERVER_ERROR, "rendering the page panicked, which is a bug\n").into_response()
    });
    for (name, value) in [(CACHE_CONTROL, "no-cache"), (CONTENT_SECURITY_POLICY, POLICY)] {
        answer.headers_mut().insert(name, value.parse().expect("it is a header"));
    }
    answer
}

/// Returns whether a request is cross-site and not a link navigation. Other sites must not start searches.
fn is_from_elsewhere(method: &Method, headers: &HeaderMap) -> bool {
    let says = |name: &str, value: &str| headers.get(name).is_some_and(|said| said == value);
    let is_link = *method == Method::GET && says("sec-fetch-mode", "navigate");
    (says("sec-fetch-site", "cross-site") || says("sec-fetch-site", "same-site")) && !is_link
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn other_sites_may_only_link_to_it() {
        let is_refused = |method: Method, site: &'static str, mode: &'static str| {
            let headers = [("sec-fetch-site", site), ("sec-fetch-mode", mode)];
            let headers = headers.map(|(name, value)| (name.parse().expect("a name"), value.parse().expect("a value")));
            is_from_elsewhere(&method, &headers.into_iter().collect())
        };
        assert!(is_refused(Method::GET, "cross-site", "no-cors"));
        assert!(is_refused(Method::POST, "cross-site", "navigate"));
        assert!(!is_refused(Method::GET, "cross-site", "navigate"));
        assert!(!is_refused(Method::POST, "same-origin", "navigate"));
        assert!(!is_from_elsewhere(&Method::POST, &HeaderMap::new()));
    }
}
