//! Puts and gets, in the protocol of each side.

use crate::Error;
use crate::client::Connection;
use crate::side::{Side, request};
use etcd_client::{Client, ConnectOptions, KvClient};
use hyper::body::Bytes;
use hyper::{Method, StatusCode};
use std::net::SocketAddr;
use std::time::Duration;

/// The client endpoint of a node.
#[derive(Clone)]
pub enum Endpoint {
    Synod(SocketAddr),
    /// Clones share one connection, which reconnects by itself.
    Etcd(Box<KvClient>),
}

/// One client of a node.
pub enum Session {
    Synod(Connection),
    Etcd(Box<KvClient>),
}

impl Endpoint {
    pub async fn new(side: Side, address: SocketAddr) -> Result<Self, Error> {
        Ok(match side {
            Side::Synod => Endpoint::Synod(address),
            Side::Etcd => {
                let options = ConnectOptions::new().with_timeout(Duration::from_secs(10));
                Endpoint::Etcd(Box::new(Client::connect([address.to_string()], Some(options)).await?.kv_client()))
            }
        })
    }

    pub async fn open(&self) -> Result<Session, Error> {
        Ok(match self {
            Endpoint::Synod(address) => Session::Synod(Connection::open(*address).await?),
            Endpoint::Etcd(client) => Session::Etcd(client.clone()),
        })
    }
}

impl Session {
    pub async fn put(&mut self, key: &str, value: Vec<u8>) -> Result<(), Error> {
        match self {
            Session::Synod(connection) => _ = http(connection, Method::PUT, key, value).await?,
            Session::Etcd(client) => _ = client.put(key, value, None).await?,
        }
        Ok(())
    }

    /// Reads a key, which must have a value.
    pub async fn get(&mut self, key: &str) -> Result<Bytes, Error> {
        match self {
            Session::Synod(connection) => http(connection, Method::GET, key, Vec::new()).await,
            Session::Etcd(client) => {
                let entry = client.get(key, None).await?.take_kvs().pop();
                Ok(entry.ok_or_else(|| format!("{key} has no value"))?.into_key_value().1.into())
            }
        }
    }
}

async fn http(connection: &mut Connection, method: Method, key: &str, body: Vec<u8>) -> Result<Bytes, Error> {
    match connection.ask(request(method, &format!("/kv/{key}"), body)).await? {
        (StatusCode::OK, body) => Ok(body),
        (status, body) => {
            let excerpt = String::from_utf8_lossy(&body[..body.len().min(200)]).replace('\n', " ");
            Err(format!("{status} {excerpt}").into())
        }
    }
}
