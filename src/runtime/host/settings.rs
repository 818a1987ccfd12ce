//! The settings on which all nodes must agree, as a part of the cluster's identity.
//!
//! A node records its settings, and refuses to open with others. It also announces them, and rejects a peer that
//! announces others. Only settings that both sides have are compared, so that a release can add one.
//!
//! # Corrections
//!
//! A record must not make a mistake permanent, so it does not bind in two cases.
//!
//! - The node is not admitted yet, or has neither stored anything nor met a peer.
//! - The settings were *provisional*, and a peer has announced others. Settings are provisional until a peer has the
//!   same, if an existing directory has adopted them, or if the node is no founder and has no initial value.

use super::Members;
use super::initial_value::InitialValue;
use super::record::Stage;
use serde_json::{Map, Value};
use std::fmt;
use std::io;
use std::sync::Arc;

/// The field of the program with the value of each setting.
const SETTINGS: &str = "settings";

/// The field of the program that says whether the recorded settings are provisional.
const PROVISIONAL: &str = "settings_are_provisional";

type Values = Map<String, Value>;

/// Returns whether this node's keys accept an encoded signature.
type Verifier = Arc<dyn Fn(&[u8]) -> bool + Send + Sync>;

/// The reason why a node cannot start with its settings.
pub(in crate::runtime) enum NotAdopted {
    Differs(String),
    Io(io::Error),
}

/// One setting of this start.
#[derive(Clone)]
pub(in crate::runtime) struct Setting {
    /// It is stored, sent and shown in errors, so it must never change.
    name: String,
    rule: Rule,
}

#[derive(Clone)]
enum Rule {
    Fixed(String),
    Rising(u64),
    Key { signature: Option<Vec<u8>>, verifies: Verifier },
    Initial(InitialValue),
}

impl Setting {
    /// Creates a setting that must never change.
    pub fn fixed(name: impl Into<String>, value: impl ToString) -> Self {
        Setting { name: name.into(), rule: Rule::Fixed(value.to_string()) }
    }

    /// Creates a setting that may be raised. A higher value binds once a peer has it too, and no peer is rejected.
    pub fn rising(name: &str, value: u64) -> Self {
        Setting { name: name.into(), rule: Rule::Rising(value) }
    }

    /// Creates the setting for the key of a replica. A key is identified by its `signature` of a fixed statement, which
    /// only that replica can supply. The others record it when they meet the replica.
    pub fn key(replica: usize, signature: Option<Vec<u8>>, verifies: Verifier) -> Self {
        let name = format!("key or signing context of replica {replica}");
        Setting { name, rule: Rule::Key { signature, verifies } }
    }

    pub fn initial_value(value: InitialValue) -> Self {
        Setting { name: "initial value".into(), rule: Rule::Initial(value) }
    }

    /// Returns what the record keeps.
    fn value(&self) -> Option<Value> {
        match &self.rule {
            Rule::Fixed(value) => Some(value.as_str().into()),
            Rule::Rising(value) => Some((*value).into()),
            Rule::Key { signature, .. } => signature.as_deref().map(to_hex),
            Rule::Initial(value) => Some(value.recorded()),
        }
    }

    fn announced(&self) -> Option<Value> {
        match &self.rule {
            Rule::Initial(value) => Some(value.announced()),
            _ => self.value(),
        }
    }

    /// Returns whether a peer may have this value.
    fn fits_peer(&self, theirs: &Value) -> bool {
        match &self.rule {
            Rule::Fixed(value) => theirs == value,
            Rule::Rising(_) => true,
            Rule::Key { verifies, .. } => from_hex(theirs).is_some_and(|signature| verifies(&signature)),
            Rule::Initial(value) => value.fits_peer(theirs),
        }
    }

    /// Returns what to record after a peer has announced a value that fits.
    fn confirmed_by(&self, theirs: &Value) -> Option<Value> {
        match &self.rule {
            Rule::Key { .. } => Some(theirs.clone()),
            Rule::Rising(value) if theirs != value => None,
            _ => self.value(),
        }
    }

    fn describe_difference(&self, other: &Value, place: &dyn fmt::Display) -> String {
        let name = &self.name;
        match &self.rule {
            Rule::Fixed(value) => {
                format!("the setting `{name}` is {value}, but {} {place}", other.as_str().unwrap_or("unknown"))
            }
            Rule::Rising(value) => format!("the setting `{name}` is {value}, but {other} {place}"),
            Rule::Key { .. } | Rule::Initial(_) => format!("the {name} differs from the one {place}"),
        }
    }
}

impl fmt::Debug for Setting {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)
    }
}

impl Members {
    /// Takes the settings of this start, unless the record binds the node to others. The caller saves the record.
    pub(in crate::runtime) fn adopt_settings(
        &self,
        mut settings: Vec<Setting>,
        has_data: bool,
    ) -> Result<(), NotAdopted> {
        if settings.is_empty() {
            return Ok(());
        }
        let has_met_peers = !self.record().stores.is_empty();
        let is_bound = self.record().stage > Stage::Waiting && (has_data || has_met_peers);
        let mut recorded: Values = self.get(SETTINGS).filter(|_| is_bound).unwrap_or_default();

        // A refusal must leave the directory as it is, so nothing is written before all settings have passed.
        for setting in &mut settings {
            let Some(before) = recorded.get(&setting.name) else { continue };
            let fits = match &mut setting.rule {
                Rule::Rising(value) => before.as_u64().is_some_and(|before| before <= *value),
                Rule::Initial(value) => value.succeed(before, &self.directory).map_err(NotAdopted::Io)?,
                _ => setting.fits_peer(before),
            };
            if !fits {
                return Err(self.refusal(setting, before, has_met_peers));
            }
        }

        if recorded.is_empty() {
            // A founder compares its settings before its first step. Edits of a wrong initial value must not spread.
            let has_initial_value = settings.iter().any(|setting| matches!(setting.rule, Rule::Initial(_)));
            self.set(PROVISIONAL, is_bound || self.id() >= self.founders() && !has_initial_value);
        }
        for setting in &mut settings {
            let is_recorded = recorded.contains_key(&setting.name);
            match &mut setting.rule {
                Rule::Initial(value) => {
                    if !is_recorded {
                        value.store(&self.directory).map_err(NotAdopted::Io)?;
                    }
                    value.forget_if_large();
                }
                _ if is_recorded => continue,
                _ => {}
            }
            if let Some(value) = setting.value() {
                recorded.insert(setting.name.clone(), value);
            }
        }
        self.set(SETTINGS, recorded);

        let announced = settings.iter().filter_map(|setting| Some((setting.name.clone(), setting.announced()?)));
        self.announce(SETTINGS, Values::from_iter(announced));
        self.live().settings = settings.into();
        Ok(())
    }

    fn refusal(&self, setting: &Setting, recorded: &Value, has_met_peers: bool) -> NotAdopted {
        let difference = setting.describe_difference(recorded, &format_args!("in {}", self.directory.display()));
        let rule = if let Rule::Rising(_) = setting.rule { "it cannot be lowered" } else { "it cannot be changed" };
        let other_remedy = if has_met_peers {
            "move the data to a new cluster"
        } else {
            "copy its data, which no peer has, and write it again from an empty directory"
        };
        NotAdopted::Differs(format!(
            "{difference}; {rule}, so start this node with the former one, and if need be {other_remedy}"
        ))
    }

    /// Compares the settings of a peer that otherwise belongs to the cluster. Returns why it must be rejected, or else
    /// records what the peer has confirmed.
    pub(super) fn compare_settings(&self, peer_fields: &Map<String, Value>) -> Option<String> {
        let theirs = peer_fields.get(SETTINGS)?.as_object()?;
        let settings = self.live().settings.clone();
        let shared = Vec::from_iter(settings.iter().filter_map(|own| Some((own, theirs.get(&own.name)?))));
        let different = shared.iter().find(|(own, theirs)| !own.fits_peer(theirs));

        let fields = &mut self.record().application;
        if let Some((own, theirs)) = different {
            if fields.get(PROVISIONAL) == Some(&Value::Bool(true)) {
                fields.remove(SETTINGS);
            }
            return Some(own.describe_difference(theirs, &"on that node"));
        }
        for (own, theirs) in shared {
            let Some(value) = own.confirmed_by(theirs) else { continue };
            if let Value::Object(recorded) = fields.entry(SETTINGS).or_insert_with(|| Values::new().into()) {
                recorded.insert(own.name.clone(), value);
            }
            fields.insert(PROVISIONAL.into(), false.into());
        }
        None
    }
}

pub(super) fn to_hex(bytes: &[u8]) -> Value {
    hex::encode(bytes).into()
}

pub(super) fn from_hex(text: &Value) -> Option<Vec<u8>> {
    hex::decode(text.as_str()?).ok()
}
