// Bug: only the application checks the reference, so a comment can outlive its post.
// Fix: a new comment locks its post.
const { FIXED, serve, transact } = require('../framework.cjs');

serve({
  'POST /comments': ({ post }) =>
    transact(async (query) => {
      const posts = await query(`SELECT id FROM posts WHERE id = $1${FIXED ? ' FOR SHARE' : ''}`, post);
      if (posts.length === 0) return [404];
      await query('INSERT INTO comments (post_id) VALUES ($1)', post);
      return [201];
    }),
  'DELETE /posts': ({ post }) =>
    transact(async (query) => {
      await query('DELETE FROM posts WHERE id = $1', post);
      await query('DELETE FROM comments WHERE post_id = $1', post);
      return [200];
    }),
});
