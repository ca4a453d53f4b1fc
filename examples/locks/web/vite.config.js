const proxy = {};
for (const i of [1, 2, 3]) {
  const rewrite = (path) => path.replace(`/n${i}/`, "/");
  proxy[`/n${i}/`] = { target: `https://127.0.0.1:710${i}`, changeOrigin: true, rewrite };
}

export default { server: { host: "127.0.0.1", port: 7108, strictPort: true, proxy } };
