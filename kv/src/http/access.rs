//! Decides whether a request may be served: by its `Host`, by the web page that it comes from, and by its token.
//!
//! A web page reaches a node in two ways. It can send a cross-origin request, which the browser labels with `Origin` or
//! `Sec-Fetch-Site`. Or its author points the page's own DNS name at the node (DNS rebinding), which leaves only `Host`
//! to show it. Other clients use DNS names too, so unless `hosts` is configured, an unknown name is refused only in
//! requests that may come from a browser.

use super::{Refused, refuse};
use axum::http::header::{ACCEPT_ENCODING, ACCEPT_LANGUAGE, AUTHORIZATION, HOST, ORIGIN, USER_AGENT};
use axum::http::{HeaderMap, HeaderName, Method, Request, StatusCode};
use std::net::Ipv4Addr;
use subtle::ConstantTimeEq;

const SEC_FETCH_SITE: HeaderName = HeaderName::from_static("sec-fetch-site");
const SEC_FETCH_MODE: HeaderName = HeaderName::from_static("sec-fetch-mode");

/// Domains that the public DNS does not serve, so that no page's author controls them.
const PRIVATE_DOMAINS: [&str; 4] = [".localhost", ".local", ".internal", ".home.arpa"];

/// The access rules of a node.
#[derive(Default)]
pub struct Access {
    /// The `HOST:PORT` addresses in the node's configuration.
    pub addresses: Vec<String>,
    /// `application.hosts`.
    pub hosts: Option<Vec<String>>,
    /// `application.origins`.
    pub origins: Vec<String>,
    /// The tokens of clients. If there are none, clients need no token.
    pub tokens: Vec<String>,
    /// The tokens of administrators. If there are none, every client is an administrator.
    pub admin_tokens: Vec<String>,
    /// Whether clients connect with TLS, which defeats DNS rebinding.
    pub is_tls: bool,
}

impl Access {
    pub fn check<B>(&self, request: &Request<B>) -> Result<(), Refused> {
        let (path, headers) = (request.uri().path(), request.headers());
        // Load balancers probe with any Host and without a token.
        if path == "/healthz" {
            return Ok(());
        }
        let token = bearer(headers);
        let [is_client, is_admin] = [&self.tokens, &self.admin_tokens].map(|tokens| contains(tokens, token));
        let host = headers.get(HOST).map(|host| String::from_utf8_lossy(host.as_bytes())).unwrap_or_default();
        self.check_host(without_port(&host), request, is_client || is_admin)?;
        if self.is_foreign(&host, request) {
            let why = "requests from a web page of another origin are refused; to allow the page's origin, add it to \
                       application.origins";
            return Err(refuse(StatusCode::FORBIDDEN, why));
        }
        let needs_admin = !self.admin_tokens.is_empty() && is_administrative(path);
        if is_admin || !needs_admin && (is_client || self.tokens.is_empty() || path == "/metrics") {
            return Ok(());
        }
        let status = if is_client { StatusCode::FORBIDDEN } else { StatusCode::UNAUTHORIZED };
        let kind = if needs_admin { "an admin" } else { "a valid" };
        let why = format!(
            "this route needs {kind} token: send 'Authorization: Bearer TOKEN', or set SYNOD_TOKEN for commands"
        );
        Err(refuse(status, &why))
    }

    fn check_host<B>(&self, name: &str, request: &Request<B>, has_token: bool) -> Result<(), Refused> {
        let is_name = |other: &str| other.eq_ignore_ascii_case(name);
        let is_allowed = is_private(name)
            || self.addresses.iter().any(|address| is_name(without_port(address)))
            || match &self.hosts {
                Some(hosts) => hosts.iter().any(|host| host == "*" || is_name(host)),
                None => self.is_tls || has_token || !may_be_browser(request),
            };
        if is_allowed {
            return Ok(());
        }
        let why = format!("unexpected Host {name:?}; if it is a name of this node, add it to application.hosts");
        Err(refuse(StatusCode::FORBIDDEN, &why))
    }

    fn is_foreign<B>(&self, host: &str, request: &Request<B>) -> bool {
        let headers = request.headers();
        let origin = headers.get(ORIGIN).map(|origin| origin.to_str().unwrap_or("null"));
        if origin.is_some_and(|origin| self.origins.iter().any(|allowed| allowed.eq_ignore_ascii_case(origin))) {
            return false;
        }
        match (text(headers, &SEC_FETCH_SITE), origin) {
            // The browser's own comparison holds even if a proxy has replaced Host.
            (Some("same-origin" | "none"), _) | (None, None) => false,
            // A link, such as that from a dashboard to /status, shows the response only to the user.
            (Some(_), _) => request.method() != Method::GET || text(headers, &SEC_FETCH_MODE) != Some("navigate"),
            (None, Some(origin)) => origin.split_once("://").is_none_or(|(_, own)| !own.eq_ignore_ascii_case(host)),
        }
    }
}

fn is_administrative(path: &str) -> bool {
    path.starts_with("/members") || path.starts_with("/backup")
}

fn text<'a>(headers: &'a HeaderMap, name: &HeaderName) -> Option<&'a str> {
    headers.get(name)?.to_str().ok()
}

fn bearer(headers: &HeaderMap) -> Option<&str> {
    let (scheme, token) = text(headers, &AUTHORIZATION)?.split_once(' ')?;
    scheme.eq_ignore_ascii_case("bearer").then(|| token.trim())
}

fn contains(tokens: &[String], token: Option<&str>) -> bool {
    token.is_some_and(|token| tokens.iter().any(|known| known.as_bytes().ct_eq(token.as_bytes()).into()))
}

fn without_port(address: &str) -> &str {
    address.rsplit_once(':').filter(|(_, port)| !port.ends_with(']')).map_or(address, |(name, _)| name)
}

/// Returns `true` for IP addresses and for names outside the public DNS.
fn is_private(name: &str) -> bool {
    name.parse::<Ipv4Addr>().is_ok()
        || name.starts_with('[')
        || !name.contains('.')
        || PRIVATE_DOMAINS.iter().any(|domain| name.trim_end_matches('.').ends_with(domain))
}

/// Browsers send no `Origin` with a same-origin GET, and no `Sec-Fetch-*` over plain HTTP, but always send
/// `Accept-Language`. Node.js sends that too, with `Sec-Fetch-Mode` alone.
fn may_be_browser<B>(request: &Request<B>) -> bool {
    let has = |name| request.headers().contains_key(name);
    let agent = text(request.headers(), &USER_AGENT).unwrap_or_default();
    has(ORIGIN)
        || has(SEC_FETCH_SITE)
        || has(ACCEPT_LANGUAGE) && !has(SEC_FETCH_MODE)
        || agent.starts_with("Mozilla/") && !agent.contains("PowerShell")
        // A backup gets the stricter test: no script can remove this header. curl and `synod backup` do not send it.
        || request.uri().path() == "/backup" && has(ACCEPT_ENCODING)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the status for a request line followed by headers, all separated by `|`.
    fn status(access: &Access, request: &str) -> u16 {
        let mut lines = request.split('|');
        let (method, path) = lines.next().and_then(|line| line.split_once(' ')).expect("a request line");
        let headers = lines.map(|line| line.split_once(": ").expect("a header"));
        let request = Request::builder().method(method).uri(path);
        let request = headers.fold(request, |request, (name, value)| request.header(name, value));
        access.check(&request.body(()).expect("a request")).map_or_else(|(status, _)| status.as_u16(), |()| 200)
    }

    fn assert_statuses(access: &Access, cases: &[(&str, u16)]) {
        cases.iter().for_each(|(request, expected)| assert_eq!(status(access, request), *expected, "{request}"));
    }

    #[test]
    fn by_default_only_web_pages_are_refused() {
        let access = Access { addresses: vec!["kv.example.com:7000".into()], ..Access::default() };
        let cases = [
            ("GET /kv/a", 200),
            ("PUT /kv/a|Host: db.example.com:8000|Accept-Encoding: gzip", 200),
            ("GET /kv/a|Host: db.example.com|Accept-Language: *|Sec-Fetch-Mode: cors", 200),
            ("GET /backup|Host: db.example.com", 200),
            ("GET /status|Host: [::1]:8000|Accept-Language: en", 200),
            ("GET /status|Host: kv-0.kv.svc.cluster.local|Accept-Language: en", 200),
            ("GET /status|Host: KV.example.com:8000|Accept-Language: en", 200),
            ("GET /status|Host: localhost|Sec-Fetch-Site: cross-site|Sec-Fetch-Mode: navigate", 200),
            ("POST /txn|Host: 10.0.0.1:8000|Origin: http://10.0.0.1:8000", 200),
            ("POST /txn|Host: 10.0.0.1:8000|Origin: https://shop.example.com|Sec-Fetch-Site: same-origin", 200),
            // Cross-origin requests.
            ("POST /txn|Host: 10.0.0.1:8000|Origin: http://10.0.0.1:3000", 403),
            ("POST /txn|Host: 10.0.0.1:8000|Origin: null", 403),
            ("POST /txn|Host: localhost|Sec-Fetch-Site: same-site|Sec-Fetch-Mode: navigate", 403),
            ("GET /kv/a|Host: localhost|Sec-Fetch-Site: cross-site|Sec-Fetch-Mode: no-cors", 403),
            // DNS rebinding.
            ("POST /txn|Host: page.example:8000|Origin: http://page.example:8000", 403),
            ("GET /kv|Host: page.example|Accept-Language: *", 403),
            ("GET /kv|Host: 10.0.0.1.local.example|User-Agent: Mozilla/5.0", 403),
            ("GET /backup|Host: page.example|Accept-Encoding: identity", 403),
        ];
        assert_statuses(&access, &cases);
    }

    #[test]
    fn configured_hosts_apply_to_every_client() {
        let (hosts, origins) = (Some(vec!["db.example.com".into()]), vec!["http://shop.example.com".into()]);
        let cases = [
            ("GET /kv|Host: db.example.com:8000|Accept-Language: en", 200),
            ("POST /txn|Host: 10.0.0.1:8000|Origin: http://shop.example.com", 200),
            ("POST /txn|Host: 10.0.0.1:8000|Origin: http://shop.example.com:81", 403),
            ("GET /kv|Host: other.example.com", 403),
            ("GET /healthz|Host: other.example.com", 200),
        ];
        assert_statuses(&Access { hosts, origins, ..Access::default() }, &cases);
    }

    #[test]
    fn each_token_opens_its_routes() {
        let some = |token: &str| token.split_whitespace().map(String::from).collect();
        let requests = ["GET /metrics", "PUT /kv/a", "DELETE /members/2", "GET /backup"];
        for (tokens, admin_tokens, sent, expected) in [
            ("old c", "a", "", [200, 401, 401, 401]),
            ("old c", "a", "cc", [200, 401, 401, 401]),
            ("old c", "a", "c", [200, 200, 403, 403]),
            ("old c", "a", "a", [200; 4]),
            ("", "a", "", [200, 200, 401, 401]),
            ("c", "", "", [200, 401, 401, 401]),
            ("c", "", "c", [200; 4]),
        ] {
            let access = Access { tokens: some(tokens), admin_tokens: some(admin_tokens), ..Access::default() };
            let found = requests.map(|request| status(&access, &format!("{request}|Authorization: Bearer {sent}")));
            assert_eq!(found, expected, "tokens {tokens:?} and {admin_tokens:?}, sent {sent:?}");
        }
    }
}
