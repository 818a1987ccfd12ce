//! `POST /txn`: compares and changes several keys atomically.

use super::encoder::Encoder;
use super::identity::Named;
use super::json::value;
use super::query::number;
use super::{Context, Refused, failure, refuse};
use crate::backend::{Backend, Failure, KEY_MAX};
use axum::extract::{Request, State};
use axum::http::StatusCode;
use axum::response::Response;
use serde::{Deserialize, Deserializer};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use synod::service::key_value::keyspace::{
    Action, Branch, Change, KEYS, LEASES, Reply, Requirement, Transacted, Transaction,
};
use synod::service::key_value::{Key, KeyValue};

/// The maximum total number of conditions and steps in a transaction.
pub const STEPS_MAX: usize = 128;

const EXAMPLE: &str =
    r#"{"if": [{"key": "a", "version": "17"}], "then": [{"put": "b", "value": "1"}], "else": [{"get": "a"}]}"#;

/// The request body.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Asked {
    #[serde(default, rename = "if")]
    conditions: Vec<Compared>,
    #[serde(default)]
    then: Vec<Step>,
    #[serde(default, rename = "else")]
    otherwise: Vec<Step>,
}

/// A condition: a version or a value.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Compared {
    key: String,
    #[serde(default, deserialize_with = "there")]
    version: Option<Value>,
    value: Option<String>,
    base64: Option<String>,
}

/// A step: one of `get`, `put` and `delete`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Step {
    get: Option<String>,
    put: Option<String>,
    delete: Option<String>,
    value: Option<String>,
    base64: Option<String>,
    lease: Option<Value>,
}

/// Distinguishes an explicit `null` from a missing field.
fn there<'d, D: Deserializer<'d>>(deserializer: D) -> Result<Option<Value>, D::Error> {
    Value::deserialize(deserializer).map(Some)
}

/// Executes a transaction: 200 with its result.
pub async fn transact<K: Backend>(State(context): State<Context<K>>, request: Request) -> Result<Response, Refused> {
    let named = Named::by(request.headers())?;
    let body = context.bodies.json(request).await?;
    if !body.trim_ascii_start().starts_with(b"{") {
        return Err(wrong(&format!("the body must be a JSON transaction, for example: {EXAMPLE}")));
    }
    let asked: Asked = serde_json::from_slice(&body)
        .map_err(|error| wrong(&format!("invalid transaction: {error}; example: {EXAMPLE}")))?;
    let transaction = understood(asked)?;
    let gets = [&transaction.then.gets, &transaction.otherwise.gets].map(Clone::clone);
    if named.is_some() && gets.iter().any(|gets| !gets.is_empty()) {
        // The values read would have to be stored with the response, for retries.
        return Err(wrong("a transaction with an Idempotency-Key cannot contain \"get\": read in a separate request"));
    }
    let conditions: Vec<Key> = transaction.conditions.iter().map(|(key, _)| key.clone()).collect();
    let Transacted { unmet, version, found } = carry_out(&context, named, transaction).await?;
    let [then, otherwise] = gets;
    let failed = unmet.map(|unmet| {
        let version = unmet.version.map(|version| version.to_string());
        json!({ "key": conditions.get(unmet.place as usize), "version": version })
    });
    let gets = if failed.is_none() { then } else { otherwise };
    let head = json!({ "succeeded": failed.is_none(), "failed": failed, "version": version.to_string() }).to_string();
    let before = format!(r#"{},"found":"#, head.trim_end_matches('}'));
    Ok(context.responses().json(Encoder::entries(before, gets.into_iter().zip(found), "}\n".into())))
}

/// Executes a transaction, at most once if the request has an idempotency key.
pub async fn carry_out<K: Backend>(
    context: &Context<K>,
    named: Option<Named>,
    mut transaction: Transaction,
) -> Result<Transacted, Refused> {
    transaction.identity = named.map(|named| named.of(&transaction));
    let mut reply = submit(context, transaction.clone()).await?;
    if reply == Reply::Forgotten {
        let store = context.backend.view().await.map_err(failure::refused)?;
        if is_unapplied(&transaction, store.map())
            && let Some(identity) = &mut transaction.identity
        {
            // If an earlier attempt is still in flight, its changes get a later version.
            identity.since = Some(store.map().version() + 1);
            reply = submit(context, transaction).await?;
        }
    }
    match reply {
        Reply::Transacted(done) => Ok(done),
        other => Err(declined(other)),
    }
}

async fn submit<K: Backend>(context: &Context<K>, transaction: Transaction) -> Result<Reply, Refused> {
    let action = context.retention.add_to(Action::Transact(transaction), context.backend.members());
    let _reservation = context.quota.admit(&context.backend, &action).await?;
    context.backend.act(action).await.map_err(failure::refused)
}

/// Returns `true` if the keys prove that no earlier attempt changed anything: each branch with changes would have
/// replaced or deleted a value that is no newer than `since`.
fn is_unapplied(transaction: &Transaction, keys: &KeyValue) -> bool {
    let Some(since) = transaction.identity.as_ref().and_then(|identity| identity.since) else { return false };
    let is_untouched = |change: &Change| keys.get(&change.key).is_some_and(|held| held.version <= since);
    let branches = [&transaction.then, &transaction.otherwise];
    branches.iter().all(|branch| branch.changes.is_empty() || branch.changes.iter().any(is_untouched))
}

/// Converts the reply to a rejected request into an HTTP error.
pub fn declined(reply: Reply) -> Refused {
    match reply {
        Reply::NoLease { lease } => {
            refuse(StatusCode::CONFLICT, &format!("lease {lease} does not exist or has expired; nothing was done"))
        }
        Reply::Full { lease: Some(lease) } => {
            let why = format!("lease {lease} would exceed the limit of {KEYS} attached keys; nothing was done");
            refuse(StatusCode::CONFLICT, &why)
        }
        Reply::Full { lease: None } => {
            let why = format!("the limit of {LEASES} leases is reached; nothing was done");
            refuse(StatusCode::SERVICE_UNAVAILABLE, &why)
        }
        Reply::Reused => {
            let why = "the Idempotency-Key was already used for a different request; nothing was done";
            refuse(StatusCode::UNPROCESSABLE_ENTITY, why)
        }
        Reply::Forgotten => {
            let why = "the result of any earlier attempt is no longer retained: read the key before retrying, and \
             take since from a current version, such as that of GET /kv?limit=1; this attempt had no effect";
            refuse(StatusCode::GONE, why)
        }
        Reply::TooManyKeys => {
            let why = "there is no room for a new Idempotency-Key: retry once older ones have expired, or raise \
                application.idempotency_bytes; nothing was done";
            refuse(StatusCode::INSUFFICIENT_STORAGE, why)
        }
        _ => failure::refused(Failure::Unknown),
    }
}

fn understood(asked: Asked) -> Result<Transaction, Refused> {
    let Asked { conditions, then, otherwise } = asked;
    if conditions.len() + then.len() + otherwise.len() > STEPS_MAX {
        let why = format!("a transaction must not exceed {STEPS_MAX} conditions and steps");
        return Err(refuse(StatusCode::PAYLOAD_TOO_LARGE, &why));
    }
    let conditions = conditions.into_iter().enumerate().map(|(place, compared)| {
        let wrong = |why: &str| wrong(&format!("if[{place}]: {why}"));
        let Compared { key, version, value: text, base64 } = compared;
        let requirement = match version {
            Some(_) if text.is_some() || base64.is_some() => {
                return Err(wrong("compare either a version or a value, not both"));
            }
            Some(Value::Null) => Requirement::OneOf(vec![None]),
            Some(Value::String(any)) if any == "*" => Requirement::NoneOf(vec![None]),
            Some(version) => Requirement::OneOf(vec![Some(numbered("version", &version).map_err(|why| wrong(&why))?)]),
            None if text.is_none() && base64.is_none() => {
                return Err(wrong(
                    "a condition needs a \"version\" or a \"value\"; version null means absent, \"*\" means any",
                ));
            }
            None => Requirement::Value(value(text, base64).map_err(wrong)?),
        };
        Ok((named(key).map_err(|why| wrong(&why))?, requirement))
    });
    let conditions = conditions.collect::<Result<_, Refused>>()?;
    Ok(Transaction { identity: None, conditions, then: branch("then", then)?, otherwise: branch("else", otherwise)? })
}

fn branch(name: &str, steps: Vec<Step>) -> Result<Branch, Refused> {
    let (mut branch, mut changed) = (Branch::default(), BTreeSet::new());
    for (place, Step { get, put, delete, value: text, base64, lease }) in steps.into_iter().enumerate() {
        let wrong = |why: &str| wrong(&format!("{name}[{place}]: {why}"));
        let is_put = put.is_some();
        let (is_get, key) = match (get, put, delete) {
            (Some(key), None, None) => (true, key),
            (None, Some(key), None) | (None, None, Some(key)) => (false, key),
            _ => return Err(wrong("a step must be exactly one of \"get\", \"put\" and \"delete\", with a key")),
        };
        if !is_put && (text.is_some() || base64.is_some() || lease.is_some()) {
            return Err(wrong("only a \"put\" can have a value or a lease"));
        }
        let key = named(key).map_err(|why| wrong(&why))?;
        if is_get {
            branch.gets.push(key);
            continue;
        }
        if !changed.insert(key.clone()) {
            return Err(wrong(&format!("the key {key:?} is changed twice")));
        }
        let value = if is_put { Some(value(text, base64).map_err(wrong)?) } else { None };
        let lease = lease.map(|lease| numbered("lease", &lease).map_err(|why| wrong(&why))).transpose()?;
        branch.changes.push(Change { key, value, lease });
    }
    Ok(branch)
}

fn wrong(why: &str) -> Refused {
    refuse(StatusCode::BAD_REQUEST, why)
}

/// Validates a key from a client.
fn named(key: String) -> Result<Key, String> {
    match key.len() {
        1..=KEY_MAX => Ok(Key::from(key)),
        _ => Err(format!("a key must be 1 to {KEY_MAX} bytes long")),
    }
}

/// Parses a number, which may be quoted.
fn numbered(name: &str, said: &Value) -> Result<u64, String> {
    let number = match said {
        Value::String(text) => number(name, text).ok(),
        other => other.as_u64(),
    };
    number.ok_or_else(|| format!("{name} must be a non-negative integer, not {said}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use synod::consensus::raft::StateMachine;
    use synod::service::key_value::keyspace::Identity;
    use synod::service::key_value::{Command, Condition};

    fn of(body: &str) -> Result<Transaction, String> {
        let asked = serde_json::from_str(body).map_err(|error| error.to_string())?;
        understood(asked).map_err(|(_, why)| why)
    }

    #[test]
    fn a_body_parses_into_conditions_and_steps() {
        let held = |key: &str, requirement| (Key::from(key), requirement);
        let change = |key: &str, value: Option<&[u8]>, lease| Change {
            key: key.into(),
            value: value.map(synod::service::key_value::Bytes::from),
            lease,
        };
        let asked = r#"{
            "if": [{"key": "a", "version": "17"}, {"key": "a", "version": 17}, {"key": "b", "version": null},
                {"key": "c", "version": "*"}, {"key": "d", "value": "x"}],
            "then": [{"put": "a", "base64": "/w==", "lease": "3"}, {"delete": "b"}, {"get": "c"}]
        }"#;
        let transaction = of(asked).expect("it is one");
        let version = || Requirement::OneOf(vec![Some(17)]);
        let (nothing, anything) = (Requirement::OneOf(vec![None]), Requirement::NoneOf(vec![None]));
        let conditions = [
            held("a", version()),
            held("a", version()),
            held("b", nothing),
            held("c", anything),
            held("d", Requirement::Value("x".into())),
        ];
        assert_eq!(transaction.conditions, conditions);
        assert_eq!(transaction.then.changes, [change("a", Some(&[255]), Some(3)), change("b", None, None)]);
        assert_eq!((&transaction.then.gets[..], transaction.otherwise), (&[Key::from("c")][..], Branch::default()));
        assert_eq!(of(EXAMPLE).map(|transaction| transaction.conditions.len()), Ok(1));
    }

    #[test]
    fn an_untouched_key_in_every_branch_proves_that_no_attempt_was_applied() {
        let mut keys = KeyValue::default();
        for key in ["cold", "hot"] {
            keys.apply(&Command::Put { key: key.into(), value: "".into(), condition: Condition::Always });
        }
        for (body, expected) in [
            (r#"{"then": [{"put": "cold", "value": ""}]}"#, true),
            (r#"{"then": [{"delete": "hot"}, {"delete": "cold"}]}"#, true),
            (r#"{"then": [{"put": "hot", "value": ""}]}"#, false),
            (r#"{"then": [{"put": "absent", "value": ""}]}"#, false),
            (r#"{"then": [{"delete": "cold"}], "else": [{"delete": "hot"}]}"#, false),
        ] {
            let identity = Some(Identity { name: "a".into(), checksum: 0, since: Some(1) });
            let transaction = Transaction { identity, ..of(body).expect("a transaction") };
            assert_eq!(is_unapplied(&transaction, &keys), expected, "{body}");
        }
    }

    #[test]
    fn errors_name_the_invalid_field() {
        for (body, why) in [
            (r#"{"then": [{"put": "a"}]}"#, "then[0]: a value is missing"),
            (r#"{"then": [{"put": "a", "value": "1"}, {"delete": "a"}]}"#, "then[1]: the key \"a\" is changed twice"),
            (r#"{"else": [{"get": "a", "value": "1"}]}"#, "else[0]: only a \"put\""),
            (r#"{"else": [{"get": "a", "put": "b"}]}"#, "else[0]: a step must be exactly one of"),
            (r#"{"if": [{"key": ""}]}"#, "if[0]: a condition needs a \"version\""),
            (r#"{"if": [{"key": "", "version": 1}]}"#, "if[0]: a key must be 1"),
            (r#"{"if": [{"key": "a", "version": "x"}]}"#, "if[0]: version must be a non-negative integer"),
            (r#"{"if": [{"key": "a", "version": 1, "value": "1"}]}"#, "if[0]: compare either"),
            (r#"{"then": [{"put": "a", "base64": "?"}]}"#, "then[0]: base64"),
            (r#"{"when": []}"#, "unknown field `when`"),
        ] {
            assert!(of(body).is_err_and(|said| said.contains(why)), "{body}: {:?}", of(body).err());
        }
    }
}
