//! `GET /kv`: lists or counts the keys with a prefix. The pages of a listing come from one consistent snapshot.

use super::encoder::Encoder;
use super::query::{encoded, number, said};
use super::{Context, Refused, failure, refuse};
use crate::backend::{Backend, Failure};
use axum::extract::State;
use axum::http::{StatusCode, Uri};
use axum::response::Response;
use serde_json::json;
use synod::service::key_value::KeyValue;
use synod::service::key_value::keyspace::Gone;
use tokio::task::spawn_blocking;

/// The default and the maximum number of keys per page.
const PAGE: usize = 100;
const PAGE_MAX: usize = 1000;

/// The maximum total size of a page's values, unless the page has only one.
const BYTES_MAX: usize = 1 << 20;

/// The parameters of a listing.
struct Wanted {
    prefix: String,
    after: Option<String>,
    limit: usize,
}

/// Returns a page of keys, or their count.
pub async fn list<K: Backend>(State(context): State<Context<K>>, uri: Uri) -> Result<Response, Refused> {
    let [prefix, after, limit, at, count] = said(&uri, ["prefix", "after", "limit", "at", "count"])?;
    let wrong = |why: &str| refuse(StatusCode::BAD_REQUEST, why);
    let limit = limit.map_or(Ok(PAGE as u64), |limit| number("limit", &limit))?;
    if !(1..=PAGE_MAX as u64).contains(&limit) {
        return Err(wrong(&format!("limit must be from 1 to {PAGE_MAX}, not {limit}")));
    }
    let counts = match count.as_deref() {
        None | Some("false") => false,
        Some("" | "true") => true,
        Some(_) => return Err(wrong("count must be true or false")),
    };
    let at = at.map(|at| number("at", &at)).transpose()?;
    let wanted = Wanted { prefix: prefix.unwrap_or_default(), after, limit: limit as usize };
    let store = context.backend.view().await.map_err(failure::refused)?;
    // Scanning many keys takes a while.
    let listed = spawn_blocking(move || {
        let now = store.map().version();
        let at = at.unwrap_or(now);
        if at > now {
            return Err(wrong(&format!("version {at} does not exist yet")));
        }
        let store = store.prefix_at(&wanted.prefix, at).map_err(|Gone(_)| {
            let why = format!("version {at} is no longer retained: restart the listing without at and after");
            refuse(StatusCode::GONE, &why)
        })?;
        Ok(if counts { counted(&store, &wanted) } else { page(&store, &wanted) })
    });
    listed.await.map_err(|_| failure::refused(Failure::Unknown))?.map(|encoder| context.responses().json(encoder))
}

fn counted(store: &KeyValue, Wanted { prefix, after, .. }: &Wanted) -> Encoder {
    let keys = store.range(prefix, after.as_deref()).filter(|(key, _)| !key.is_empty());
    Encoder::literal(json!({ "version": store.version().to_string(), "count": keys.count() }).to_string())
}

fn page(store: &KeyValue, Wanted { prefix, after, limit }: &Wanted) -> Encoder {
    // The empty key is internal.
    let mut keys = store.range(prefix, after.as_deref()).filter(|(key, _)| !key.is_empty()).peekable();
    let (mut page, mut bytes, mut last) = (Vec::new(), 0, None);
    while let Some((key, held)) =
        keys.next_if(|(_, held)| page.is_empty() || page.len() < *limit && bytes + held.value.len() <= BYTES_MAX)
    {
        bytes += held.value.len();
        page.push((key.clone(), Some(held.clone())));
        last = Some(key);
    }
    let version = store.version().to_string();
    let next = last.filter(|_| keys.peek().is_some()).map(|last| {
        let [prefix, last] = [prefix.as_str(), &**last].map(encoded);
        format!("/kv?prefix={prefix}&limit={limit}&at={version}&after={last}")
    });
    Encoder::entries(r#"{"keys":"#.into(), page, format!(r#","next":{},"version":"{version}"}}"#, json!(next)))
}
