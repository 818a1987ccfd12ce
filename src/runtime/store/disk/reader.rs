//! Reads the entries of the journal and of the write-ahead log, in the order of their sequence numbers.

use super::database::guarded;
use super::entry::{CBOR, Extent, decode};
use super::form::sealed::Form;
use super::journal::{IN_PIECES, LOG, TABLE};
use super::log::{Log, Name};
use super::medium::LOG_FILE;
use super::pieces::Place;
use super::record::{Kind, Record};
use super::{FILE, Fault, delta};
use crate::runtime::codec::{self, Encoding};
use redb::{Database, ReadOnlyTable, ReadableDatabase, ReadableTable, TableError};
use serde::Serialize;
use serde::de::DeserializeOwned;

/// The limit on entry and incarnation numbers. Normal use cannot reach it, so incrementing never overflows.
const MOST: u64 = u64::MAX / 2;

type Table = ReadOnlyTable<u64, &'static [u8]>;

/// The content of a journal.
pub(super) struct Read<S> {
    pub extent: Extent,
    /// The last value that was saved, if any.
    pub value: Option<S>,
    /// The places of the value in pieces; empty if there is none.
    pub places: Vec<Place>,
    /// The log, if the journal names one.
    pub log: Option<Log>,
    pub encoding: Encoding,
}

/// Reads the journal up to its last entry. `in_pieces` reads the value in pieces, if there is one, and `in_log` the log
/// with this name.
pub(super) fn read<S: Serialize + DeserializeOwned, F: Form<S>>(
    database: &Database,
    in_pieces: impl FnOnce(&[Place]) -> Result<(S, Encoding), Fault>,
    in_log: impl FnOnce(Name) -> Result<Log, Fault>,
) -> Result<Read<S>, Fault> {
    let (extent, encoded, deltas) = Default::default();
    let mut reader =
        Reader { extent, value: None, last: 0, begun: None, encoding: Encoding::Postcard, encoded, deltas };
    let mut places = Vec::new();
    if let Some((number, bytes)) = guarded(|| place_record(database))? {
        let record = Record::read(number, &bytes).filter(|record| record.kind == Kind::Whole && number <= MOST);
        let record = record.ok_or_else(|| Fault::torn("the index of pieces is corrupt"))?;
        places = decode(record.body)?;
        let weight = places.iter().map(|place: &Place| place.length as usize).sum();
        let incarnation = record.incarnation;
        reader.extent = Extent { first: number + 1, last: number, incarnation, settled: number, weights: (weight, 0) };
        let (value, encoding) = in_pieces(&places)?;
        (reader.value, reader.encoding) = (Some(value), encoding);
        reader.last = number;
    }
    let settled = reader.last;
    let table = guarded(|| Ok(database.begin_read()?.open_table(TABLE)?))?;
    let first_stored = guarded(|| Ok(table.first()?.map(|(number, _)| number.value())))?;
    let mut first = if settled > 0 { settled + 1 } else { first_stored.unwrap_or(1) };
    if let Some(superseded) = first_stored.filter(|first| *first <= settled) {
        reader.extent.first = superseded;
    }
    let mut log = guarded(|| log_name(database))?.map(in_log).transpose()?;
    if let Some(log) = &mut log {
        // A later start would otherwise be the table's first entry, which must have a whole value.
        if settled == 0 && first_stored.is_none() && !log.waiting().is_empty() {
            return Err(Fault::torn(format!("the first record is missing in {FILE}")));
        }
        // The entries before a whole value in the log may be overwritten already.
        let whole = log.waiting().iter().rfind(|slot| slot.kind == Kind::Whole);
        first = whole.map_or(first, |whole| whole.number.max(first));
        log.release(first.saturating_sub(1));
        guarded(|| release_checkpointed(log, &table))?;
    }
    reader.merge::<F>(&table, first, log.as_ref())?;
    if reader.begun.is_some() {
        return Err(Fault::torn(format!("the last entry is truncated after record {}", reader.last)));
    }
    reader.apply_deltas::<F>()?;
    Ok(Read { extent: reader.extent, value: reader.value, places, log, encoding: reader.encoding })
}

/// Releases the records that the journal has too. A checkpoint takes the oldest ones.
fn release_checkpointed(log: &mut Log, table: &Table) -> Result<(), redb::Error> {
    while let Some(number) = log.waiting().front().map(|slot| slot.number)
        && table.get(number)?.is_some()
    {
        log.release(number);
    }
    Ok(())
}

/// Returns the name of the log, if there is one.
fn log_name(database: &Database) -> Result<Option<Name>, redb::Error> {
    match database.begin_read()?.open_table(LOG) {
        Ok(table) => Ok(table.get(())?.map(|name| name.value())),
        Err(TableError::TableDoesNotExist(_)) => Ok(None),
        Err(error) => Err(error.into()),
    }
}

/// Returns the record of the places, and its number.
fn place_record(database: &Database) -> Result<Option<(u64, Vec<u8>)>, redb::Error> {
    match database.begin_read()?.open_table(IN_PIECES) {
        Ok(table) => Ok(table.last()?.map(|(number, bytes)| (number.value(), bytes.value().to_vec()))),
        Err(TableError::TableDoesNotExist(_)) => Ok(None),
        Err(error) => Err(error.into()),
    }
}

/// The part of the journal that was read so far.
struct Reader<S> {
    extent: Extent,
    value: Option<S>,
    /// The number of the last record, 0 before the first.
    last: u64,
    /// The number of the first record and the parts of an entry whose last record is still to come.
    begun: Option<(u64, Vec<u8>)>,
    encoding: Encoding,
    /// The last whole value, while only deltas have followed it.
    encoded: Vec<u8>,
    /// The deltas that `value` lacks.
    deltas: Vec<Vec<u8>>,
}

impl<S: Serialize + DeserializeOwned> Reader<S> {
    /// Reads the records of the table from number `first` on, and those of the log between and after them.
    fn merge<F: Form<S>>(&mut self, table: &Table, first: u64, log: Option<&Log>) -> Result<(), Fault> {
        let mut logged = log.into_iter().flat_map(|log| log.waiting().iter().map(move |slot| (log, slot))).peekable();
        let mut read_logged = |reader: &mut Self, end: Option<u64>| {
            while let Some((log, slot)) = logged.next_if(|(_, slot)| end.is_none_or(|end| slot.number < end)) {
                reader.record::<F>(slot.number, &log.load(slot)?.bytes)?;
            }
            Ok(())
        };
        let mut rows = guarded(|| Ok(table.range(first..)?))?;
        let mut next_row =
            || Ok(rows.next().transpose()?.map(|(number, bytes)| (number.value(), bytes.value().to_vec())));
        while let Some((number, bytes)) = guarded(&mut next_row)? {
            read_logged(self, Some(number))?;
            self.record::<F>(number, &bytes)?;
        }
        read_logged(self, None)
    }

    /// Reads the next record, which may end an entry.
    fn record<F: Form<S>>(&mut self, number: u64, bytes: &[u8]) -> Result<(), Fault> {
        let Some(record) = Record::read(number, bytes) else {
            return Err(Fault::torn(format!("checksum mismatch in record {number}")));
        };
        if number.max(record.incarnation) > MOST {
            return Err(Fault::torn(format!("record {number} of incarnation {} is out of range", record.incarnation)));
        }
        if self.last != 0 && number != self.last + 1 {
            return Err(Fault::torn(format!("record {} is corrupt or missing in {LOG_FILE} or {FILE}", self.last + 1)));
        }
        self.last = number;
        match (record.kind, self.begun.take()) {
            (Kind::Part, begun) => {
                let (first, mut parts) = begun.unwrap_or((number, Vec::new()));
                parts.extend(record.body);
                self.begun = Some((first, parts));
                Ok(())
            }
            (kind, None) => self.entry::<F>((number, number), kind, record.incarnation, record.body),
            (kind, Some((first, mut parts))) => {
                parts.extend(record.body);
                self.entry::<F>((first, number), kind, record.incarnation, &parts)
            }
        }
    }

    /// Applies an entry, whose first and last record have these numbers.
    fn entry<F: Form<S>>(
        &mut self,
        numbers: (u64, u64),
        kind: Kind,
        incarnation: u64,
        body: &[u8],
    ) -> Result<(), Fault> {
        let number = numbers.1;
        let is_first = self.extent.last == 0;
        match kind {
            Kind::Whole => (self.encoded, self.deltas) = (body.to_vec(), Vec::new()),
            Kind::Delta => self.deltas.push(body.to_vec()),
            _ => self.apply_deltas::<F>()?,
        }
        match (kind, &mut self.value) {
            (Kind::Whole, value) => (*value, self.encoding) = decode_whole::<S, F>(body)?,
            (Kind::Start | Kind::Delta, _) if !is_first => {}
            (Kind::Change, Some(value)) if !is_first => F::apply(value, decode_as::<S, F, _>(self.encoding, body)?),
            (Kind::Change, None) if !is_first => {
                return Err(Fault::torn(format!("entry {number} changes a value that does not exist")));
            }
            _ => return Err(Fault::torn(format!("entry {number} is out of sequence"))),
        }
        self.extent = self.extent.grown(numbers, kind, incarnation, body.len());
        Ok(())
    }

    fn apply_deltas<F: Form<S>>(&mut self) -> Result<(), Fault> {
        let (old, deltas) = (std::mem::take(&mut self.encoded), std::mem::take(&mut self.deltas));
        if !deltas.is_empty() {
            let new = delta::apply(&old, &deltas).ok_or_else(|| Fault::torn("a delta does not fit its value"))?;
            (self.value, self.encoding) = decode_whole::<S, F>(&new)?;
        }
        Ok(())
    }
}

pub(super) fn decode_whole<S: Serialize + DeserializeOwned, F: Form<S>>(
    body: &[u8],
) -> Result<(Option<S>, Encoding), Fault> {
    let (encoding, body) = body.strip_prefix(&CBOR).map_or((Encoding::Postcard, body), |body| (Encoding::Cbor, body));
    Ok((decode_as::<S, F, _>(encoding, body)?, encoding))
}

fn decode_as<S, F: Form<S>, T: Serialize + DeserializeOwned>(encoding: Encoding, body: &[u8]) -> Result<T, Fault> {
    if encoding == Encoding::Postcard {
        decode(body)
    } else if F::SUPPORTS_CBOR {
        codec::decode(body).map_err(|error| Fault::Mistyped { what: error.to_string() })
    } else {
        Err(Fault::Mistyped { what: "they are CBOR, which only the handles of Dynamo, Spanner and CRDTs read".into() })
    }
}

#[cfg(test)]
mod tests {
    use super::super::Whole;
    use super::super::entry::LONGEST;
    use super::super::journal::{create, write};
    use super::*;
    use redb::backends::InMemoryBackend;

    fn with(value: &str) -> (Database, Extent) {
        let database = Database::builder().create_with_backend(InMemoryBackend::new()).expect("there is memory");
        create(&database).expect("there is memory");
        let entry = Extent::default().next(Kind::Whole, 1, Some(value)).expect("it can be written down");
        let extent = write(&database, Extent::default(), &[], &entry).expect("there is memory");
        (database, extent)
    }

    fn read_all(database: &Database) -> Result<(Extent, Option<String>), Fault> {
        let in_pieces = |places: &[Place]| panic!("nothing lies in pieces: {places:?}");
        let read = read::<String, Whole>(database, in_pieces, |name| panic!("there is no log {name:?}"))?;
        Ok((read.extent, read.value))
    }

    /// Around the lengths at which one more record is needed.
    #[test]
    fn an_entry_of_any_length_round_trips() {
        for length in (0..3).flat_map(|parts| parts * LONGEST..parts * LONGEST + 2).chain(2 * LONGEST - 6..2 * LONGEST)
        {
            let value = "x".repeat(length);
            let (database, extent) = with(&value);
            assert_eq!(read_all(&database).expect("it is whole"), (extent, Some(value)), "{length}");
        }
    }

    #[test]
    fn an_entry_without_its_last_record_is_refused() {
        let (database, extent) = with(&"x".repeat(2 * LONGEST));
        assert_eq!((extent.first, extent.last), (1, 3));
        let transaction = database.begin_write().expect("there is memory");
        transaction.open_table(TABLE).and_then(|mut table| Ok(table.remove(3)?.is_some())).expect("it is there");
        transaction.commit().expect("there is memory");
        let fault = read_all(&database).expect_err("it is cut off");
        assert!(fault.to_string().contains("truncated after record 2"), "{fault}");
    }
}
