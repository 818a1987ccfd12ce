//! TCP sockets and name resolution. The items behave like their namesakes in `tokio::net`.

use super::simulated::{Process, network, pipe};
use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::task::{Context, Poll};
use tokio::io::{AsyncRead, AsyncWrite, Join, ReadBuf};
use tokio::net;

#[derive(Debug)]
pub enum Socket<R, S> {
    Real(R),
    Simulated(S),
}

pub type TcpListener = Socket<net::TcpListener, network::Listener>;
pub type TcpStream = Socket<net::TcpStream, Join<pipe::Reader, pipe::Writer>>;
pub type OwnedWriteHalf = Socket<net::tcp::OwnedWriteHalf, pipe::Writer>;

macro_rules! forward {
    ($socket:expr, $inner:ident => $call:expr) => {
        match $socket {
            Socket::Real($inner) => $call,
            Socket::Simulated($inner) => $call,
        }
    };
}

pub async fn lookup_host(name: &str) -> io::Result<Vec<SocketAddr>> {
    match Process::current() {
        None => net::lookup_host(name).await.map(Vec::from_iter),
        Some(process) => network::resolve(&process, name).map(|address| vec![address]),
    }
}

impl TcpListener {
    pub async fn bind(name: &str) -> io::Result<Self> {
        match Process::current() {
            None => net::TcpListener::bind(name).await.map(Socket::Real),
            Some(process) => network::Listener::bind(process, name).map(Socket::Simulated),
        }
    }

    /// Lets the caller's runtime watch the port, instead of the one on which it was bound.
    pub fn move_to_current_runtime(self) -> io::Result<Self> {
        match self {
            Socket::Real(listener) => net::TcpListener::from_std(listener.into_std()?).map(Socket::Real),
            simulated => Ok(simulated),
        }
    }

    pub fn local_addr(&self) -> io::Result<SocketAddr> {
        forward!(self, listener => listener.local_addr())
    }

    pub async fn accept(&mut self) -> io::Result<(TcpStream, SocketAddr)> {
        match self {
            Socket::Real(listener) => listener.accept().await.map(|(stream, from)| (Socket::Real(stream), from)),
            Socket::Simulated(listener) => Ok((Socket::Simulated(listener.accept().await), listener.local_addr()?)),
        }
    }
}

impl TcpStream {
    pub async fn connect_to(address: SocketAddr) -> io::Result<Self> {
        match Process::current() {
            None => net::TcpStream::connect(address).await.map(Socket::Real),
            Some(process) => Box::pin(network::connect(process, address)).await.map(Socket::Simulated),
        }
    }

    pub fn set_nodelay(&self, nodelay: bool) -> io::Result<()> {
        if let Socket::Real(stream) = self { stream.set_nodelay(nodelay) } else { Ok(()) }
    }

    pub fn into_split(self) -> (Box<dyn AsyncRead + Send + Unpin>, OwnedWriteHalf) {
        match self {
            Socket::Real(stream) => {
                let (reader, writer) = stream.into_split();
                (Box::new(reader), Socket::Real(writer))
            }
            Socket::Simulated(stream) => {
                let (reader, writer) = stream.into_inner();
                (Box::new(reader), Socket::Simulated(writer))
            }
        }
    }
}

impl OwnedWriteHalf {
    pub fn try_write(&self, bytes: &[u8]) -> io::Result<usize> {
        forward!(self, writer => writer.try_write(bytes))
    }
}

impl AsyncRead for TcpStream {
    fn poll_read(self: Pin<&mut Self>, context: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        forward!(self.get_mut(), stream => Pin::new(stream).poll_read(context, buffer))
    }
}

impl<R: AsyncWrite + Unpin, S: AsyncWrite + Unpin> AsyncWrite for Socket<R, S> {
    fn poll_write(self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        forward!(self.get_mut(), writer => Pin::new(writer).poll_write(context, bytes))
    }

    fn poll_write_vectored(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        slices: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        forward!(self.get_mut(), writer => Pin::new(writer).poll_write_vectored(context, slices))
    }

    fn is_write_vectored(&self) -> bool {
        forward!(self, writer => writer.is_write_vectored())
    }

    fn poll_flush(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        forward!(self.get_mut(), writer => Pin::new(writer).poll_flush(context))
    }

    fn poll_shutdown(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        forward!(self.get_mut(), writer => Pin::new(writer).poll_shutdown(context))
    }
}
