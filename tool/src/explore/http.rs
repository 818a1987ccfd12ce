//! The Explorer's HTTP server, apart from its routes.

use super::routes::{Routes, plain};
use crate::exit::Refusal;
use axum::extract::{Request, State};
use axum::handler::Handler;
use axum::http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, LOCATION};
use axum::http::{HeaderMap, Method};
use axum::response::Response;
use std::net::TcpListener;
use std::sync::Arc;
use tokio::runtime::Builder;
use tokio::task::spawn_blocking;

/// Pages load nothing from other hosts, and run no script but `page.js`.
const POLICY: &str = "default-src 'none'; script-src 'self'; connect-src 'self'; style-src 'self'; \
                      img-src 'self' data:; form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

/// Serves until the process ends.
pub fn serve(site: Arc<dyn Routes>, listener: TcpListener) -> Result<(), Refusal> {
    let server = async { axum::serve(tokio::net::TcpListener::from_std(listener)?, respond.with_state(site)).await };
    let served = Builder::new_multi_thread().enable_all().build().and_then(|runtime| runtime.block_on(server));
    served.map_err(|error| Refusal(format!("the server failed: {error}")))
}

/// Answers a request on a thread of its own: handlers and properties may take long.
async fn respond(State(site): State<Arc<dyn Routes>>, request: Request) -> Response {
    let (method, address) = (request.method().clone(), request.uri().path_and_query().map(ToString::to_string));
    let answer = if is_from_elsewhere(&method, request.headers()) {
        plain(403, "cross-site requests other than links are forbidden\n")
    } else {
        let answer = spawn_blocking(move || site.answer(method.as_str(), &address.unwrap_or_default())).await;
        answer.unwrap_or_else(|_| plain(500, "rendering the page panicked, which is a bug\n"))
    };
    let headers = [(CONTENT_TYPE, answer.content_type), (CACHE_CONTROL, "no-cache"), (CONTENT_SECURITY_POLICY, POLICY)];
    let mut response = Response::builder().status(answer.status);
    for (name, value) in headers.into_iter().chain(answer.location.as_deref().map(|address| (LOCATION, address))) {
        response = response.header(name, value);
    }
    response.body(answer.body.into()).expect("the names in a redirect are ASCII")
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
