<!-- Methods of libraries that the daemon never calls, although the native compiler cannot prove it. With what they
     call, they are a tenth of the program. A call would throw; a name that is gone fails the build. -->
<linker>
  <!-- SQLite sets the same virtual property. Here it would bring the converters of all types of PostgreSQL. -->
  <assembly fullname="Npgsql">
    <type fullname="Npgsql.NpgsqlConnection">
      <method signature="System.Void set_ConnectionString(System.String)" body="remove" />
    </type>
  </assembly>
  <!-- Alerts are plain text. -->
  <assembly fullname="MimeKit">
    <type fullname="MimeKit.TextPart">
      <method signature="System.Boolean TryDetectHtmlEncoding(MimeKit.IMimeContent,System.Text.Encoding&amp;,MimeKit.Text.TextEncodingConfidence&amp;)" body="remove" />
    </type>
  </assembly>
</linker>
