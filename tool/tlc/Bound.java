import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.rmi.server.RMISocketFactory;
import java.util.Arrays;

/**
 * Runs the main class that is named first, and has RMI listen on the address of `java.rmi.server.hostname` alone: without this it
 * listens on all addresses of a machine.
 */
final class Bound extends RMISocketFactory {
    public static void main(String[] arguments) throws Exception {
        RMISocketFactory.setSocketFactory(new Bound());
        String[] rest = Arrays.copyOfRange(arguments, 1, arguments.length);
        Class.forName(arguments[0]).getMethod("main", String[].class).invoke(null, (Object) rest);
    }

    @Override
    public ServerSocket createServerSocket(int port) throws IOException {
        return new ServerSocket(port, 0, InetAddress.getByName(System.getProperty("java.rmi.server.hostname")));
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return new Socket(host, port);
    }
}
