// SPDX-License-Identifier: GPL-2.0-or-later
import java.sql.DriverManager;
import java.sql.SQLException;

/** The JDBC client of clients.py. Its arguments are a URL and a statement. */
public class Client {
    public static void main(String[] arguments) throws InterruptedException {
        for (;; Thread.sleep(50)) {
            try (var connection = DriverManager.getConnection(arguments[0]); var statement = connection.createStatement()) {
                for (;; Thread.sleep(10)) {
                    var rows = statement.executeQuery(arguments[1]);
                    rows.next();
                    System.out.println("ok " + rows.getString(1));
                }
            } catch (SQLException error) {
                System.out.println("error " + error);
            }
        }
    }
}
