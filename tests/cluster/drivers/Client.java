// SPDX-License-Identifier: GPL-2.0-or-later
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;

/** The JDBC client of clients.py. */
public class Client {
    public static void main(String[] arguments) throws IOException, SQLException {
        var input = new BufferedReader(new InputStreamReader(System.in));
        Connection connection = null;
        for (String line; (line = input.readLine()) != null;) {
            try {
                if (connection == null)
                    connection = DriverManager.getConnection(arguments[0]);
                try (var statement = connection.createStatement(); var rows = statement.executeQuery(line)) {
                    rows.next();
                    System.out.println("ok " + rows.getString(1));
                }
            } catch (SQLException error) {
                System.out.println("error " + error);
                if (connection != null)
                    connection.abort(Runnable::run);
                connection = null;
            }
        }
    }
}
