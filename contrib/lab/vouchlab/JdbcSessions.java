// SPDX-License-Identifier: GPL-2.0-or-later
import java.io.*;
import java.net.*;
import java.nio.channels.*;
import java.sql.*;

// Runs the statements of the workload's JDBC clients, so that all of them share one JVM. Each connection to the Unix socket is
// one database session. Its first line is "URL QUERY_TIMEOUT_S NETWORK_TIMEOUT_MS", and each further line is a statement.
// The reply is a line with tabs between its fields: "ok", the warning and the values of all rows, or "error" and the message.
class JdbcSessions {
	public static void main(String[] arguments) throws IOException {
		DriverManager.getDrivers();
		ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
		listener.bind(UnixDomainSocketAddress.of(arguments[0]));
		System.out.println("listening");
		while (true) {
			SocketChannel client = listener.accept();
			new Thread(() -> serve(client)).start();
		}
	}

	static void serve(SocketChannel client) {
		BufferedReader in = new BufferedReader(new InputStreamReader(Channels.newInputStream(client)));
		try (PrintWriter out = new PrintWriter(Channels.newOutputStream(client), true)) {
			String[] settings = in.readLine().split(" ");
			try (Connection connection = DriverManager.getConnection(settings[0])) {
				connection.setNetworkTimeout(Runnable::run, Integer.parseInt(settings[2]));
				out.println("ok\t");
				for (String sql; (sql = in.readLine()) != null;)
					out.println(execute(connection, sql, Integer.parseInt(settings[1])));
			} catch (SQLException error) {
				out.println("error\t" + firstLine(error));
			}
		} catch (IOException error) {
			error.printStackTrace();
		}
	}

	static String execute(Connection connection, String sql, int timeout) throws SQLException {
		try (Statement statement = connection.createStatement()) {
			statement.setQueryTimeout(timeout);
			ResultSet rows = statement.execute(sql) ? statement.getResultSet() : null;
			StringBuilder reply = new StringBuilder("ok\t" + firstLine(statement.getWarnings()));
			while (rows != null && rows.next())
				for (int column = 1; column <= rows.getMetaData().getColumnCount(); column++)
					reply.append('\t').append(rows.getString(column));
			return reply.toString();
		}
	}

	static String firstLine(SQLException problem) {
		return problem == null ? "" : String.valueOf(problem.getMessage()).split("[\t\r\n]")[0];
	}
}
