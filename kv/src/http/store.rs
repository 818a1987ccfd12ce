//! `/kv/KEY`: reads, writes and deletes.

use super::condition::{Wanted, exactly};
use super::encoder::Encoder;
use super::failure::refused;
use super::identity::Named;
use super::outgoing::Responses;
use super::query::number;
use super::transaction::carry_out;
use super::{Context, Refused, refuse};
use crate::backend::{Answer, Backend, KEY_MAX};
use axum::extract::rejection::PathRejection;
use axum::extract::{Path, Request, State};
use axum::http::header::{CONNECTION, CONTENT_LENGTH, CONTENT_TYPE, ETAG};
use axum::http::{HeaderMap, StatusCode, Uri};
use axum::response::{IntoResponse, Response};
use synod::service::key_value::keyspace::{Branch, Change, Transaction};
use synod::service::key_value::{Bytes, Command, Condition, Key};
use tokio::time::Instant;

/// The header that attaches a key to a lease.
const LEASE: &str = "Lease";

type KeyOfPath = Result<Path<String>, PathRejection>;

/// A write with an idempotency key or a lease, which needs a transaction.
struct Special {
    named: Option<Named>,
    lease: Option<u64>,
}

/// Reads a key: 200 with its version, 304 if the client has that version, 412 if `If-Match` fails, or 404.
pub async fn get<K: Backend>(State(context): State<Context<K>>, key: KeyOfPath, request: Request) -> Response {
    let (key, wanted) = match asked(key, request.uri(), request.headers()) {
        Ok(asked) => asked,
        Err(refused) => return refused.into_response(),
    };
    match perform(&context, Command::Get { key }).await {
        Ok(Answer::Holds(version, _)) if !wanted.matches(Some(&version)) => {
            answered(context.responses(), Ok(Answer::Differs(Some(version))))
        }
        Ok(Answer::Holds(version, _)) if !wanted.differs(Some(&version)) => {
            (StatusCode::NOT_MODIFIED, [(ETAG, tag(&version))]).into_response()
        }
        answer => answered(context.responses(), answer),
    }
}

/// Writes a key: 200 with the new version, or 412 if the precondition fails.
pub async fn put<K: Backend>(State(context): State<Context<K>>, key: KeyOfPath, request: Request) -> Response {
    let brought = async {
        let (key, wanted) = asked(key, request.uri(), request.headers())?;
        let special = Special::by(request.headers())?;
        Ok::<_, Refused>((key, wanted, special, context.bodies.value(request).await?))
    };
    match brought.await {
        Ok((key, wanted, Some(special), body)) => {
            answered(context.responses(), special.write(&context, key, &wanted, Some(Bytes::from(&body))).await)
        }
        Ok((key, wanted, None, body)) => {
            let value = Bytes::from(&body);
            let put = |condition| Command::Put { key: key.clone(), value: value.clone(), condition };
            answered(context.responses(), write(&context, &wanted, put).await)
        }
        // The rest of the body is unread, so the connection cannot be reused.
        Err(refused) => ([(CONNECTION, "close")], refused).into_response(),
    }
}

/// Deletes a key if it exists: 200, or 412 if the precondition fails.
pub async fn delete<K: Backend>(State(context): State<Context<K>>, key: KeyOfPath, request: Request) -> Response {
    let (head, _) = request.into_parts();
    let done = async {
        let (key, wanted) = asked(key, &head.uri, &head.headers)?;
        match Special::by(&head.headers)? {
            Some(Special { lease: Some(_), .. }) => {
                return Err(refuse(StatusCode::BAD_REQUEST, "the Lease header is valid only with PUT"));
            }
            Some(special) => return special.write(&context, key, &wanted, None).await,
            None => {}
        }
        write(&context, &wanted, |condition| Command::Delete { key: key.clone(), condition }).await
    };
    answered(context.responses(), done.await)
}

impl Special {
    /// Parses the headers. Returns `None` for a plain write.
    fn by(headers: &HeaderMap) -> Result<Option<Self>, Refused> {
        let named = Named::by(headers)?;
        let lease = headers.get(LEASE).map(|lease| number(LEASE, &String::from_utf8_lossy(lease.as_bytes())));
        let lease = lease.transpose()?;
        Ok((named.is_some() || lease.is_some()).then_some(Special { named, lease }))
    }

    /// Writes `value`, or deletes the key for `None`, if the precondition holds.
    async fn write<K: Backend>(
        self,
        context: &Context<K>,
        key: Key,
        wanted: &Wanted,
        value: Option<Bytes>,
    ) -> Result<Answer, Refused> {
        let conditions = vec![(key.clone(), wanted.requirement())];
        let then = Branch { changes: vec![Change { key, value, lease: self.lease }], gets: Vec::new() };
        let transaction = Transaction { conditions, then, ..Transaction::default() };
        let done = carry_out(context, self.named, transaction).await?;
        Ok(match done.unmet {
            None => Answer::Done(done.version.to_string()),
            Some(unmet) => Answer::Differs(unmet.version.map(|version| version.to_string())),
        })
    }
}

/// Parses the key and the precondition of a request.
fn asked(key: KeyOfPath, uri: &Uri, headers: &HeaderMap) -> Result<(Key, Wanted), Refused> {
    let wrong = |why: &str| refuse(StatusCode::BAD_REQUEST, why);
    let Path(key) = key.map_err(|error| wrong(&error.body_text()))?;
    if key.len() > KEY_MAX {
        return Err(wrong(&format!("a key must not exceed {KEY_MAX} bytes")));
    }
    if uri.query().is_some_and(|query| !query.is_empty()) {
        return Err(wrong(
            "/kv/KEY takes no query string: use If-Match or If-None-Match for conditions, and encode ? in a key as %3F",
        ));
    }
    Ok((Key::from(key), Wanted::by(headers)?))
}

/// Writes if the precondition holds. The store checks a guessed condition atomically with the write. If the guess fails
/// but the key's actual version satisfies the precondition, the write is retried with exactly that version.
async fn write<K: Backend>(
    context: &Context<K>,
    wanted: &Wanted,
    command: impl Fn(Condition) -> Command,
) -> Result<Answer, Refused> {
    let deadline = Instant::now() + context.bodies.client_timeout;
    let mut condition = wanted.guess();
    loop {
        match perform(context, command(condition)).await? {
            Answer::Differs(version) if wanted.allows(version.as_deref()) => {
                if Instant::now() > deadline {
                    let why = "too many concurrent writes to the key; nothing was done";
                    return Err(refuse(StatusCode::SERVICE_UNAVAILABLE, why));
                }
                condition = exactly(version.as_deref());
            }
            answer => return Ok(answer),
        }
    }
}

async fn perform<K: Backend>(context: &Context<K>, command: Command) -> Result<Answer, Refused> {
    let _reservation = match command {
        Command::Put { .. } => Some(context.quota.admit(&context.backend, &command.clone().into()).await?),
        Command::Get { .. } | Command::Delete { .. } => None,
    };
    context.backend.perform(command).await.map_err(refused)
}

fn answered(responses: &Responses, answer: Result<Answer, Refused>) -> Response {
    match answer {
        Ok(Answer::Holds(version, value)) => {
            let (kind, length) = ("application/octet-stream".to_string(), value.len().to_string());
            let headers = [(ETAG, tag(&version)), (CONTENT_TYPE, kind), (CONTENT_LENGTH, length)];
            (headers, responses.body(Encoder::raw(value))).into_response()
        }
        Ok(Answer::Nothing) => refuse(StatusCode::NOT_FOUND, "key not found").into_response(),
        Ok(Answer::Done(version)) => [(ETAG, tag(&version))].into_response(),
        Ok(Answer::Differs(Some(version))) => {
            let why = format!("precondition failed: the current version is {}; nothing was done", tag(&version));
            ([(ETAG, tag(&version))], refuse(StatusCode::PRECONDITION_FAILED, &why)).into_response()
        }
        Ok(Answer::Differs(None)) => {
            refuse(StatusCode::PRECONDITION_FAILED, "key not found; nothing was done").into_response()
        }
        Err(why) => why.into_response(),
    }
}

fn tag(version: &str) -> String {
    format!("\"{version}\"")
}
